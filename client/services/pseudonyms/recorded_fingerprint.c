/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the fingerprint entry that is in effect. */
#include "client/services/pseudonyms/recorded_fingerprint.h"

#define RESULTS_PER_READ 65536

bool kz_recorded_fingerprint_take(struct kz_recorded_fingerprint *recorded, uint64_t index,
                                  const struct kz_entry *entry, enum kz_result result)
{
    struct kz_fingerprint fingerprint;
    enum kz_fingerprint_effect effect = kz_fingerprint_read(entry, result, &fingerprint);
    bool is_replacement = effect == KZ_FINGERPRINT_REPLACEMENT;

    if (effect == KZ_FINGERPRINT_NO_EFFECT) return false;
    if (recorded->is_replacement && (!is_replacement || index <= recorded->index)) return false;
    if (!is_replacement && recorded->index != 0 && index >= recorded->index) return false;
    *recorded = (struct kz_recorded_fingerprint){index, is_replacement, fingerprint};
    return true;
}

static enum kz_status take_stored(struct kz_recorded_fingerprint *recorded, struct kz_log *log,
                                  uint64_t index, enum kz_result result, struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    uint32_t size = 0;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, error);

    if (status != KZ_OK) return status;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (kz_record_decode(record, size, &entry) == KZ_OK)
        (void)kz_recorded_fingerprint_take(recorded, index, &entry, result);
    kz_batch_release(batch);
    return KZ_OK;
}

enum kz_status kz_recorded_fingerprint_scan(struct kz_recorded_fingerprint *recorded,
                                            struct kz_log *log, uint64_t last,
                                            struct kz_error *error)
{
    uint8_t results[RESULTS_PER_READ];
    enum kz_status status = KZ_OK;

    for (uint64_t first = 1; status == KZ_OK && first <= last; first += RESULTS_PER_READ) {
        uint64_t left = last - first + 1;
        uint32_t count = left < RESULTS_PER_READ ? (uint32_t)left : RESULTS_PER_READ;
        status = kz_log_read_results(log, first, count, results, error);
        for (uint32_t i = 0; status == KZ_OK && i < count; i++) {
            if (results[i] == KZ_RESULT_NOT_ALLOWED || results[i] == KZ_RESULT_INVALID)
                status = take_stored(recorded, log, first + i, results[i], error);
        }
    }
    return status;
}
