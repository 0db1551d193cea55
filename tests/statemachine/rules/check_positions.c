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

    /* The history's seed determines the digest, and so the slices. Most copies end after one entry,
     * because only the first change to a queue can spoil a copy. */
    uint8_t random[KZ_ID_SIZE];
    kz_machine_digest(machine, random);
    uint64_t draw = random[0] + kz_machine_applied(machine);
    if (history->copier.machine != NULL) {
        if (kz_waiting_continue(&history->copier, draw % 5 < 3 ? UINT64_MAX : draw % 32, &copy))
            return NULL;
        hash_and_release(&copy, root);
        if (memcmp(root, history->begun_root, sizeof root) != 0)
            return "a copy in slices differs from the positions at its beginning";
    }
    kz_waiting_begin(&history->copier, machine);
    memcpy(history->begun_root, plain, sizeof plain);
    return NULL;
}

void kz_positions_history_finish(struct kz_positions_history *history)
{
    kz_position_hasher_finish(&history->hasher);
    kz_waiting_cancel(&history->copier);
}
