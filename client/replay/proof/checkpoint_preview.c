/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies the last checkpoint of a batch before the batch is applied, so that the verifier can
 * skip the signatures that it covers. */
#include "client/replay/proof/checkpoint_verifier_internal.h"
#include "statemachine/base/assert.h"

#include <string.h>

static bool has_type(const struct kz_batch *batch, uint32_t offset, enum kz_entry_type type)
{
    uint32_t size = 0;
    const uint8_t *record = kz_batch_record(batch, offset, &size);
    return size >= KZ_RECORD_HEADER_SIZE && kz_record_type(record) == type;
}

/* Decodes the next `membership` or `checkpoint` entry from OFFSET on, and moves OFFSET to it.
 * Returns false if there is none, or if this program cannot read it. */
static bool find_next(const struct kz_batch *batch, uint32_t *offset, struct kz_entry *out_entry)
{
    for (; *offset < batch->count; (*offset)++) {
        bool is_membership = has_type(batch, *offset, KZ_MEMBERSHIP);
        if (!is_membership && !has_type(batch, *offset, KZ_CHECKPOINT)) continue;
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(batch, *offset, &size);
        return kz_record_decode(record, size, out_entry) == KZ_OK &&
               (is_membership || out_entry->checkpoint.version <= kz_rules_known());
    }
    return false;
}

/* Returns true if CHECKPOINT, the entry at INDEX of BATCH, has the root of an earlier barrier. */
static bool has_true_root(const struct kz_checkpoint_verifier *verifier,
                          const struct kz_verifier_batch *batch, uint64_t index,
                          const struct kz_checkpoint_fields *checkpoint)
{
    uint8_t root[KZ_HASH_SIZE];
    if (checkpoint->at < batch->entries->first_index) {
        const struct kz_barrier_info *barrier = kz_verifier_find_barrier(verifier, checkpoint->at);
        return barrier != NULL && memcmp(barrier->root, checkpoint->root, KZ_HASH_SIZE) == 0;
    }
    uint32_t offset = (uint32_t)(checkpoint->at - batch->entries->first_index);
    if (checkpoint->at >= index || !has_type(batch->entries, offset, KZ_BARRIER)) return false;
    batch->root_at(batch->context, offset, root);
    return memcmp(root, checkpoint->root, KZ_HASH_SIZE) == 0;
}

/* Checks the signatures and roots of the checkpoints of BATCH from the index FROM on. Returns the
 * index of the first one that fails, or 0. */
static uint64_t find_forged(const struct kz_checkpoint_verifier *verifier,
                            const struct kz_verifier_batch *batch, uint64_t from,
                            struct kz_error *error)
{
    struct kz_checkpoint_verifier ahead = *verifier;
    struct kz_entry entry;
    struct kz_signers signers;
    for (uint32_t i = 0; find_next(batch->entries, &i, &entry); i++) {
        uint64_t index = batch->entries->first_index + i;
        if (entry.type == KZ_MEMBERSHIP) kz_verifier_record_members(&ahead, &entry.membership);
        if (entry.type == KZ_MEMBERSHIP || index < from) continue;
        if (kz_verifier_check_signatures(&ahead, index, &entry.checkpoint, &signers, error) !=
            KZ_OK)
            return index;
        if (!has_true_root(&ahead, batch, index, &entry.checkpoint)) {
            (void)kz_verifier_report_root_mismatch(&ahead, index, entry.checkpoint.at, error);
            return index;
        }
        ahead.last.entry = index;
        ahead.last.checkpoint = entry.checkpoint;
    }
    return 0;
}

enum kz_status kz_checkpoint_verifier_preview(struct kz_checkpoint_verifier *verifier,
                                              const struct kz_verifier_batch *batch,
                                              uint64_t *out_bad_index, struct kz_error *error)
{
    struct kz_batch_preview preview = {.membership_index = verifier->preview.membership_index};
    struct kz_entry entry;
    KZ_ASSERT(batch->entries->first_index == kz_digests_recorded_index(verifier->digests) + 1);
    for (uint32_t i = 0; find_next(batch->entries, &i, &entry); i++) {
        uint64_t index = batch->entries->first_index + i;
        if (entry.type == KZ_MEMBERSHIP) {
            preview.membership_index = index;
            continue;
        }
        preview.index = index;
        preview.checkpoint = entry.checkpoint;
        if (entry.checkpoint.queues > 0) preview.positions_index = index;
    }
    if (preview.index > 0 && find_forged(verifier, batch, preview.index, error) > 0) {
        *out_bad_index = find_forged(verifier, batch, 0, error);
        return KZ_CORRUPT;
    }
    verifier->preview = preview;
    return KZ_OK;
}
