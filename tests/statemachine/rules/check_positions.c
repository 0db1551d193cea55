/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/rules/check_positions.h"

#include <string.h>

static void hash_and_release(struct kz_waiting_copy *copy, uint8_t *out_root)
{
    memset(out_root, 0, KZ_LEAF_HASH_SIZE);
    if (copy->count > 0) kz_positions_root(copy->queues, copy->count, out_root);
    kz_waiting_release(copy, &kz_allocator_system);
}

const char *kz_check_positions(struct kz_positions_history *history, struct kz_machine *machine)
{
    struct kz_waiting_copy copy;
    uint8_t plain[KZ_LEAF_HASH_SIZE];
    uint8_t root[KZ_LEAF_HASH_SIZE];

    kz_waiting_capture(machine, &kz_allocator_system, &copy);
    hash_and_release(&copy, plain);
    (void)kz_position_hasher_root(&history->hasher, machine, root);
    if (memcmp(root, plain, sizeof root) != 0) return "the hasher missed a change of positions";
    return NULL;
}
