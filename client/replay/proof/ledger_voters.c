/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the `membership` entries of a ledger to a voter history. */
#include "client/replay/proof/ledger_voters.h"

#include <inttypes.h>

static enum kz_status take(struct kz_log *log, uint64_t index, struct kz_voter_history *history,
                           struct kz_error *error)
{
    uint32_t size = 0;
    struct kz_entry entry;
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, index, 1, 0, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &size);
    status = kz_record_decode(record, size, &entry);
    if (status == KZ_OK && entry.type == KZ_MEMBERSHIP)
        kz_voter_history_take(history, index, &entry.membership);
    else if (status == KZ_NEWER)
        (void)kz_error_set(error, status, "entry %" PRIu64 " has a newer format: upgrade Kezek",
                           index);
    else
        status = kz_error_set(error, KZ_CORRUPT,
                              "entry %" PRIu64 " is bad: it is not a valid membership", index);
    kz_batch_release(batch);
    return status;
}

enum kz_status kz_ledger_voters_read(struct kz_log *log, uint64_t last,
                                     struct kz_voter_history *out_history, struct kz_error *error)
{
    uint32_t count = 0;
    struct kz_voter_history history = {.count = 0};
    const uint64_t *memberships = kz_log_memberships(log, &count);

    for (uint32_t i = 0; i < count && memberships[i] <= last; i++) {
        enum kz_status status = take(log, memberships[i], &history, error);
        if (status != KZ_OK) return status;
    }
    kz_voter_history_extend(&history, last);
    *out_history = history;
    return KZ_OK;
}
