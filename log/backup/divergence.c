/* SPDX-License-Identifier: Apache-2.0 */
/* Compares two ledgers to find where they diverge, and counts the commands after that point. */
#include "log/backup/divergence.h"

#include <string.h>

static uint64_t term_at(const struct kz_log *log, uint64_t index)
{
    uint32_t count = 0;
    const struct kz_term_run *runs = kz_log_term_runs(log, &count);
    return kz_terms_find(runs, count, index);
}

/* Reads entry INDEX into OUT_BATCH, which the caller releases. A corrupted entry is not an error,
 * and leaves OUT_BATCH unchanged. */
static enum kz_status read_one(struct kz_log *log, uint64_t index, struct kz_batch **out_batch,
                               struct kz_error *error)
{
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, out_batch, error);
    return status == KZ_CORRUPT ? KZ_OK : status;
}

static enum kz_status compare(struct kz_log *one, struct kz_log *other, uint64_t index,
                              bool *out_is_same, struct kz_error *error)
{
    struct kz_batch *a = NULL;
    struct kz_batch *b = NULL;
    enum kz_status status = read_one(one, index, &a, error);
    if (status == KZ_OK) status = read_one(other, index, &b, error);
    bool is_same = term_at(one, index) == term_at(other, index);
    /* An entry that came through a ledger file has the term 1, whatever its term was. */
    bool is_term_lost = term_at(one, index) == 1 || term_at(other, index) == 1;
    if ((is_same || is_term_lost) && a != NULL && b != NULL) {
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(a, 0, &size);
        const uint8_t *other_record = kz_batch_record(b, 0, &size);
        is_same = a->size == b->size && memcmp(record, other_record, size) == 0;
    }
    kz_batch_release(a);
    kz_batch_release(b);
    if (status == KZ_OK) *out_is_same = is_same;
    return status;
}

/* After two ledgers have diverged, they never again have equal entries at the same index, because
 * each entry has a timestamp. A binary search can therefore find the last shared entry. */
enum kz_status kz_divergence_point_find(struct kz_log *one, struct kz_log *other, uint64_t last,
                                        uint64_t *out_shared, struct kz_error *error)
{
    uint64_t shared = 0;
    while (shared < last) {
        bool is_same = false;
        uint64_t middle = last - (last - shared) / 2;
        enum kz_status status = compare(one, other, middle, &is_same, error);
        if (status != KZ_OK) return status;
        if (is_same)
            shared = middle;
        else
            last = middle - 1;
    }
    *out_shared = shared;
    return KZ_OK;
}

/* A restore's `secret` entries have request ids too, but nobody sent them (R64). */
static bool is_command(const uint8_t *record, uint32_t size)
{
    static const uint8_t no_code[KZ_HASH_SIZE] = {};
    struct kz_entry entry;
    if (!kz_has_request(kz_record_request(record))) return false;
    return kz_record_type(record) != KZ_SECRET || kz_record_decode(record, size, &entry) != KZ_OK ||
           entry.actor != 0 || memcmp(entry.secret.secret_hash, no_code, KZ_HASH_SIZE) != 0;
}

enum kz_status kz_divergence_point_count_commands(struct kz_log *log, uint64_t shared,
                                                  uint64_t last, uint64_t *out_count,
                                                  struct kz_error *error)
{
    uint64_t count = 0;
    for (uint64_t index = shared + 1; index <= last; index++) {
        uint32_t size = 0;
        struct kz_batch *entry = NULL;
        enum kz_status status = read_one(log, index, &entry, error);
        if (status != KZ_OK) return status;
        if (entry == NULL) continue;
        const uint8_t *record = kz_batch_record(entry, 0, &size);
        count += is_command(record, size);
        kz_batch_release(entry);
    }
    *out_count = count;
    return KZ_OK;
}
