/* SPDX-License-Identifier: Apache-2.0 */
/* A binary search over the timestamps of a ledger's entries, which never decrease. */
#include "client/replay/history/time_search.h"

#include "statemachine/record/record.h"

#include <inttypes.h>

enum kz_status kz_time_search_read(struct kz_log *log, uint64_t index, int64_t *out_time,
                                   struct kz_error *error)
{
    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read(log, index, 1, KZ_RECORD_SIZE_MAX, &batch, error);
    if (status != KZ_OK) return status;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (size < KZ_RECORD_HEADER_SIZE) {
        status = kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad: not a record", index);
    } else {
        *out_time = kz_record_time(record);
    }
    kz_batch_release(batch);
    return status;
}

enum kz_status kz_time_search_find(struct kz_log *log, int64_t time, uint64_t *out_index,
                                   struct kz_error *error)
{
    uint64_t low = 1;
    uint64_t high = kz_log_last_index(log) + 1;
    while (low < high) {
        int64_t found = 0;
        uint64_t middle = low + (high - low) / 2;
        enum kz_status status = kz_time_search_read(log, middle, &found, error);
        if (status != KZ_OK) return status;
        if (found < time) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *out_index = low;
    return KZ_OK;
}
