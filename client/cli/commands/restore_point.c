/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry at which a restore stops, and lists the commands that it leaves out. */
#include "client/cli/commands/restore_point.h"

#include "client/cli/arguments/when_option.h"
#include "client/cli/cli.h"
#include "client/common/json/json_lines.h"
#include "client/replay/history/time_search.h"
#include "log/backup/integrity_check.h"

#include <inttypes.h>
#include <stdio.h>

#define MINUTE_MS INT64_C(60000)

static enum kz_status find_time(struct kz_log *log, const struct kz_when *when, const char *text,
                                uint64_t *out_index, struct kz_error *error)
{
    uint64_t first = 0; /* The entries before this one have no time (R1). */
    uint64_t next = 0;
    int64_t end = when->end - when->utc_offset_minutes * MINUTE_MS;
    enum kz_status status = kz_time_search_find(log, 1, &first, error);
    if (status == KZ_OK) status = kz_time_search_find(log, end, &next, error);
    if (status != KZ_OK) return status;
    if (next <= first)
        return kz_error_set(error, KZ_USAGE,
                            "--to %s: the ledger begins after that time. Give a later time", text);
    *out_index = next - 1;
    return KZ_OK;
}

enum kz_status kz_restore_point_find(struct kz_log *log, const char *text, uint64_t *out_index,
                                     struct kz_error *error)
{
    struct kz_when when;
    if (!kz_when_parse(text, &when) || (when.is_time ? !when.has_offset : when.index == 0)) {
        return kz_error_set(error, KZ_USAGE,
                            "--to must be the index of an entry, or a time with its UTC offset "
                            "such as 2026-09-01T10:00+05:00, not \"%s\"",
                            text);
    }
    if (when.is_time) return find_time(log, &when, text, out_index, error);
    if (when.index > kz_log_last_index(log)) {
        return kz_error_set(error, KZ_USAGE,
                            "--to %s: the ledger ends at entry %" PRIu64
                            ". Give an earlier entry, or restore a newer copy",
                            text, kz_log_last_index(log));
    }
    *out_index = when.index;
    return KZ_OK;
}

struct omitted_counts {
    uint64_t commands;
    uint64_t unreadable;
};

/* Prints the commands of BATCH in one write. A result that cannot be read is omitted. */
static void list_entries(struct kz_log *log, const struct kz_batch *batch,
                         struct omitted_counts *counts)
{
    static char lines[KZ_INTACT_COUNT_MAX * KZ_LINE_SIZE_MAX];
    char *end = lines;
    uint8_t results[KZ_INTACT_COUNT_MAX];
    struct kz_error ignored;
    bool has_results =
        kz_log_read_results(log, batch->first_index, batch->count, results, &ignored) == KZ_OK;
    for (uint32_t i = 0; i < batch->count; i++) {
        uint32_t size = 0;
        uint64_t index = batch->first_index + i;
        struct kz_entry entry;
        const uint8_t *record = kz_batch_record(batch, i, &size);
        if (kz_record_decode(record, size, &entry) != KZ_OK) {
            counts->unreadable++;
            continue;
        }
        if (!kz_has_request(entry.request)) continue;
        if (!has_results && kz_log_read_results(log, index, 1, &results[i], &ignored) != KZ_OK)
            results[i] = KZ_RESULT_NONE;
        end += kz_line_format(index, kz_batch_term(batch, i), &entry, results[i], end);
        *end++ = '\n';
        counts->commands++;
    }
    (void)fwrite(lines, 1, (size_t)(end - lines), stderr);
}

enum kz_status kz_restore_point_list_omitted(struct kz_log *log, uint64_t last,
                                             struct kz_error *error)
{
    struct omitted_counts counts = {0};
    for (uint64_t next = last + 1, end = kz_log_last_index(log); next <= end;) {
        struct kz_batch *batch = NULL;
        enum kz_status status = kz_integrity_check_read(log, next, end, &batch, error);
        if (status == KZ_CORRUPT) {
            counts.unreadable++;
            next++;
            continue;
        }
        if (status != KZ_OK) return status;
        list_entries(log, batch, &counts);
        next = kz_batch_end(batch);
        kz_batch_release(batch);
    }
    (void)kz_cli_fail(EXIT_OK,
                      "entries after entry %" PRIu64 " that --to leaves out: %" PRIu64
                      " (commands, listed above: %" PRIu64 "; unreadable: %" PRIu64 ")",
                      last, kz_log_last_index(log) - last, counts.commands, counts.unreadable);
    if (counts.unreadable > 0)
        (void)kz_cli_fail(EXIT_OK, "an unreadable entry may have revoked a key or replaced a code, "
                                   "which the restore cannot repeat. Prefer an undamaged copy");
    return KZ_OK;
}
