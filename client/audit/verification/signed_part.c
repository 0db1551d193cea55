/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the last checkpoint of a ledger, and measures the tail after it. */
#include "client/audit/verification/signed_part.h"

#include "client/replay/history/time_search.h"
#include "log/tlog_tiles.h"

#include <inttypes.h>
#include <string.h>

#define HOUR_MS        INT64_C(3600000)
#define TAIL_HOURS_MAX 24

/* Takes the last checkpoint of BATCH into PART. The replay reports an invalid one. */
static void take_checkpoints(const struct kz_batch *batch, struct kz_signed_part *part)
{
    struct kz_entry entry;
    for (uint32_t i = 0; i < batch->count; i++) {
        uint64_t index = batch->first_index + i;
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(batch, i, &size);
        if (size < KZ_RECORD_HEADER_SIZE || kz_record_type(record) != KZ_CHECKPOINT ||
            kz_record_decode(record, size, &entry) != KZ_OK || entry.checkpoint.at >= index)
            continue;
        part->checkpoint_index = index;
        part->last = entry.checkpoint.at;
        memcpy(part->root, entry.checkpoint.root, KZ_HASH_SIZE);
    }
}

enum kz_status kz_signed_part_find(struct kz_log *log, struct kz_signed_part *out_part,
                                   struct kz_error *error)
{
    *out_part = (struct kz_signed_part){.last = 0};
    for (uint64_t end = kz_log_last_index(log); end > 0 && out_part->last == 0;) {
        uint64_t before = (end - 1) / KZ_TILE_WIDTH * KZ_TILE_WIDTH;
        for (uint64_t done = before; done < end;) {
            struct kz_batch *batch = NULL;
            enum kz_status status =
                kz_log_read(log, done + 1, (uint32_t)(end - done), SIZE_MAX, &batch, error);
            if (status != KZ_OK) return status;
            take_checkpoints(batch, out_part);
            done += batch->count;
            kz_batch_release(batch);
        }
        end = before;
    }
    if (out_part->last == 0) return KZ_OK;
    return kz_time_search_read(log, out_part->last, &out_part->time, error);
}

enum kz_status kz_signed_part_check_tail(const struct kz_signed_part *part, struct kz_log *log,
                                         struct kz_error *error)
{
    uint64_t last = kz_log_last_index(log);
    int64_t since = part->time;
    int64_t until = 0;
    /* A checkpoint cannot sign itself, and may come long after its entries if the nodes were off.
     */
    enum kz_status status =
        kz_time_search_read(log, last == part->checkpoint_index ? last - 1 : last, &until, error);
    /* The entries that create a cluster have no time (R1). */
    for (uint64_t index = part->last + 1; status == KZ_OK && since == 0 && index <= last; index++)
        status = kz_time_search_read(log, index, &since, error);
    if (status != KZ_OK || until - since <= TAIL_HOURS_MAX * HOUR_MS) return status;
    return kz_error_set(error, KZ_CORRUPT,
                        "entries %" PRIu64 " to %" PRIu64 " are not signed by the nodes, and span "
                        "more than a day (%" PRId64 " hours). Either this copy is a forgery, or "
                        "the nodes stopped signing. Keep it, ask the operator, and take a new copy",
                        part->last + 1, last, (until - since) / HOUR_MS);
}
