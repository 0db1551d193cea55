/* SPDX-License-Identifier: Apache-2.0 */
/* A hash index of family codes. Applications are added only when a lookup needs them. */
#include "client/services/gateway/api/state/family_code_index.h"

#include "statemachine/base/allocator.h"
#include "statemachine/containers/hash_index.h"

#include <stdlib.h>
#include <string.h>

#define SEGMENT_SHIFT      12
#define SLICE_APPLICATIONS 4096

/* An index from families' secret codes to their applications. It covers the applications with IDs
 * up to `last`. When a family's code is replaced, the new code is added but the old one is not
 * removed. A lookup therefore checks each match against the state machine. */
struct kz_code_index {
    struct kz_table numbers; /* The IDs of the indexed applications. */
    struct kz_index index;   /* Maps the hash of a code to a slot of `numbers`. */
    uint64_t last;
};

struct kz_code_index *kz_code_index_create(void)
{
    struct kz_code_index *codes = kz_allocator_system.allocate(NULL, sizeof *codes);
    kz_table_init(&codes->numbers, &kz_allocator_system, sizeof(uint64_t), SEGMENT_SHIFT);
    kz_index_init(&codes->index, &kz_allocator_system);
    return codes;
}

void kz_code_index_destroy(struct kz_code_index *codes)
{
    kz_index_finish(&codes->index);
    kz_table_finish(&codes->numbers);
    free(codes);
}

/* Returns the hash table key for CODE_HASH, which is the hash of a family's secret code as the
 * ledger stores it. Returns 0 if the application has no code. */
static uint64_t key_of(const uint8_t code_hash[static KZ_ID_SIZE])
{
    uint64_t hash;
    memcpy(&hash, code_hash, sizeof hash);
    return hash;
}

static void add(struct kz_code_index *codes, uint64_t number,
                const uint8_t secret[static KZ_ID_SIZE])
{
    if (key_of(secret) == 0) return;
    uint32_t slot = kz_table_add(&codes->numbers);
    memcpy(kz_table_at(&codes->numbers, slot), &number, sizeof number);
    kz_index_add(&codes->index, key_of(secret), slot);
}

void kz_code_index_update(struct kz_code_index *codes, const struct kz_mirror_entry *entry)
{
    if (entry->entry->type != KZ_SECRET || entry->result != KZ_RESULT_OK) return;
    const struct kz_secret_fields *fields = &entry->entry->secret;
    if (fields->application <= codes->last) add(codes, fields->application, fields->secret_hash);
}

bool kz_code_index_catch_up(struct kz_code_index *codes, const struct kz_machine *machine)
{
    uint64_t number = kz_machine_next_application(machine, codes->last);

    for (unsigned i = 0; number != 0 && i < SLICE_APPLICATIONS; i++) {
        uint8_t secret[KZ_ID_SIZE];
        if (kz_machine_secret(machine, number, secret)) add(codes, number, secret);
        codes->last = number;
        number = kz_machine_next_application(machine, number);
    }
    return number == 0;
}

uint64_t kz_code_index_find(struct kz_code_index *codes, const struct kz_machine *machine,
                            const uint8_t hash[static KZ_HASH_SIZE])
{
    if (key_of(hash) == 0) return 0;
    struct kz_index_search search = kz_index_begin_search(&codes->index, key_of(hash));
    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        uint8_t secret[KZ_ID_SIZE];
        uint64_t number;
        memcpy(&number, kz_table_at(&codes->numbers, slot), sizeof number);
        if (kz_machine_secret(machine, number, secret) && memcmp(secret, hash, sizeof secret) == 0)
            return number;
    }
    return 0;
}
