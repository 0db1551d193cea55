/* SPDX-License-Identifier: Apache-2.0 */
#include "log/backup/integrity_check.h"

#include "log/backup/progress_line.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_COUNT 4096
#define CHUNK_SIZE  (4u << 20)

struct survey {
    struct kz_log *log;
    struct kz_ledger_copy *copy; /* NULL: nowhere */
    struct kz_ledger_end end;
    struct kz_progress_line progress;
    uint8_t results[CHUNK_COUNT];
};

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* Notes ENTRY as the last one, if it is a record. */
static enum kz_status check(struct kz_ledger_end *end, const struct kz_copied *entry,
                            struct kz_error *error)
{
    struct kz_entry decoded;
    enum kz_status status = kz_record_decode(entry->record, entry->size, &decoded);
    if (status == KZ_OK) {
        end->index = entry->index;
        end->term = entry->term;
        end->time = decoded.time;
        if (decoded.type == KZ_VERSION_ENTRY)
            end->rules = larger(end->rules, decoded.version.rules);
        if (decoded.type == KZ_ACTOR) end->actor = larger(end->actor, decoded.actor_entry.number);
        return KZ_OK;
    }
    return kz_error_set(error, status == KZ_NEWER ? KZ_NEWER : KZ_CORRUPT,
                        "entry %" PRIu64 " is no record: %s", entry->index, kz_status_text(status));
}

/* Reads the results of the COUNT entries from FIRST on; those past the applied index have none. */
static enum kz_status read_results(struct survey *survey, uint64_t first, uint32_t count,
                                   struct kz_error *error)
{
    uint64_t applied = kz_log_applied_index(survey->log);
    uint64_t have = applied >= first ? applied - first + 1 : 0;
    if (have > count) have = count;
    memset(survey->results, KZ_RESULT_NONE, count);
    if (have == 0) return KZ_OK;
    return kz_log_read_results(survey->log, first, (uint32_t)have, survey->results, error);
}

static enum kz_status take_batch(struct survey *survey, const struct kz_batch *batch,
                                 struct kz_error *error)
{
    uint64_t first = batch->first_index;
    enum kz_status status = read_results(survey, first, batch->count, error);
    for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++) {
        struct kz_copied entry = {
            .index = first + i, .term = kz_batch_term(batch, i), .result = survey->results[i]};
        entry.record = kz_batch_record(batch, i, &entry.size);
        status = check(&survey->end, &entry, error);
        if (status == KZ_OK && survey->copy != NULL)
            status = kz_ledger_copy_add(survey->copy, &entry, error);
    }
    return status;
}

static enum kz_status run(struct survey *survey, struct kz_error *error)
{
    uint64_t last = kz_log_last_index(survey->log);
    enum kz_status status = KZ_OK;
    for (uint64_t next = 1; next <= last && status == KZ_OK;) {
        struct kz_batch *batch = NULL;
        status = kz_log_read(survey->log, next, CHUNK_COUNT, CHUNK_SIZE, &batch, error);
        if (status != KZ_OK) break;
        status = take_batch(survey, batch, error);
        next = kz_batch_end(batch);
        kz_progress_line_show(&survey->progress, next - 1);
        kz_batch_release(batch);
    }
    return status;
}

enum kz_status kz_integrity_check_run(struct kz_log *log, const char *verb,
                                      struct kz_ledger_copy *copy, struct kz_ledger_end *out_end,
                                      struct kz_error *error)
{
    struct survey *survey = calloc(1, sizeof *survey);
    if (survey == NULL) return kz_error_set(error, KZ_NO_MEMORY, "no memory to read a ledger");

    survey->log = log;
    survey->copy = copy;
    survey->progress = kz_progress_line_start(verb, kz_log_last_index(log));
    enum kz_status status = run(survey, error);
    kz_progress_line_end(&survey->progress);
    if (status == KZ_OK) *out_end = survey->end;
    free(survey);
    return status;
}
