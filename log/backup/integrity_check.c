/* SPDX-License-Identifier: Apache-2.0 */
/* Scans a whole ledger in chunks, decodes each record, and optionally copies the entries. */
#include "log/backup/integrity_check.h"

#include "log/backup/progress_line.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_COUNT 4096
#define CHUNK_SIZE  (4u << 20)

struct scan {
    struct kz_log *log;
    /* The destination of the entries, or NULL if they are only checked. */
    struct kz_ledger_builder *copy;
    struct kz_ledger_end end;
    struct kz_progress_line progress;
    uint8_t results[CHUNK_COUNT];
};

/* Checks that the record of ENTRY can be decoded, and updates END, the summary of the entries read
 * so far. */
static enum kz_status check(struct kz_ledger_end *end, const struct kz_copied_entry *entry,
                            struct kz_error *error)
{
    struct kz_entry decoded;
    enum kz_status status = kz_record_decode(entry->record, entry->size, &decoded);
    if (status == KZ_OK) {
        end->index = entry->index;
        end->term = entry->term;
        end->time = decoded.time;
        return KZ_OK;
    }
    return kz_error_set(error, status == KZ_NEWER ? KZ_NEWER : KZ_CORRUPT,
                        "entry %" PRIu64 " is not a valid record: %s", entry->index,
                        kz_status_text(status));
}

/* Reads the stored results of COUNT entries from FIRST on. Entries that have not been applied yet
 * get KZ_RESULT_NONE. */
static enum kz_status read_results(struct scan *scan, uint64_t first, uint32_t count,
                                   struct kz_error *error)
{
    uint64_t applied = kz_log_applied_index(scan->log);
    uint64_t have = applied >= first ? applied - first + 1 : 0;
    if (have > count) have = count;
    memset(scan->results, KZ_RESULT_NONE, count);
    if (have == 0) return KZ_OK;
    return kz_log_read_results(scan->log, first, (uint32_t)have, scan->results, error);
}

static enum kz_status check_batch(struct scan *scan, const struct kz_batch *batch,
                                  struct kz_error *error)
{
    uint64_t first = batch->first_index;
    enum kz_status status = read_results(scan, first, batch->count, error);
    for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++) {
        struct kz_copied_entry entry = {
            .index = first + i, .term = kz_batch_term(batch, i), .result = scan->results[i]};
        entry.record = kz_batch_record(batch, i, &entry.size);
        status = check(&scan->end, &entry, error);
        if (status == KZ_OK && scan->copy != NULL)
            status = kz_ledger_builder_add(scan->copy, &entry, error);
    }
    return status;
}

static enum kz_status run(struct scan *scan, uint64_t last, struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    for (uint64_t next = 1; next <= last && status == KZ_OK;) {
        struct kz_batch *batch = NULL;
        uint32_t count = last - next < CHUNK_COUNT ? (uint32_t)(last - next + 1) : CHUNK_COUNT;
        status = kz_log_read(scan->log, next, count, CHUNK_SIZE, &batch, error);
        if (status != KZ_OK) break;
        status = check_batch(scan, batch, error);
        next = kz_batch_end(batch);
        kz_progress_line_show(&scan->progress, next - 1);
        kz_batch_release(batch);
    }
    return status;
}

enum kz_status kz_integrity_check_run(struct kz_log *log, const char *verb,
                                      struct kz_ledger_builder *copy, struct kz_ledger_end *out_end,
                                      struct kz_error *error)
{
    return kz_integrity_check_run_to(log, kz_log_last_index(log), verb, copy, out_end, error);
}

enum kz_status kz_integrity_check_run_to(struct kz_log *log, uint64_t last, const char *verb,
                                         struct kz_ledger_builder *copy,
                                         struct kz_ledger_end *out_end, struct kz_error *error)
{
    struct scan *scan = calloc(1, sizeof *scan);
    if (scan == NULL)
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory to read the ledger");

    scan->log = log;
    scan->copy = copy;
    scan->progress = kz_progress_line_start(verb, last);
    enum kz_status status = run(scan, last, error);
    kz_progress_line_end(&scan->progress);
    if (status == KZ_OK) *out_end = scan->end;
    free(scan);
    return status;
}

enum kz_status kz_integrity_check_read(struct kz_log *log, uint64_t first, uint64_t last,
                                       struct kz_batch **out_batch, struct kz_error *error)
{
    uint32_t count =
        last - first < KZ_INTACT_COUNT_MAX ? (uint32_t)(last - first + 1) : KZ_INTACT_COUNT_MAX;
    enum kz_status status = kz_log_read(log, first, count, SIZE_MAX, out_batch, error);
    return status == KZ_CORRUPT ? kz_log_read(log, first, 1, SIZE_MAX, out_batch, error) : status;
}
