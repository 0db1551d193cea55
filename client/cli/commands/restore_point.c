/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry at which a restore stops, and lists the commands that it leaves out. */
#include "client/cli/commands/restore_point.h"

#include "client/cli/arguments/when_option.h"
#include "client/cli/cli.h"
#include "client/common/json/json_lines.h"
#include "client/replay/history/time_search.h"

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

/* Prints the only entry of BATCH if it is a command. A result that cannot be read is omitted. */
static void list_entry(struct kz_log *log, const struct kz_batch *batch,
                       struct omitted_counts *counts)
{
    uint32_t size = 0;
    uint8_t result = KZ_RESULT_NONE;
    struct kz_entry entry;
    struct kz_error ignored;
    char line[KZ_LINE_SIZE_MAX];
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    if (kz_record_decode(record, size, &entry) != KZ_OK) {
        counts->unreadable++;
        return;
    }
    if (!kz_has_request(entry.request)) return;
    if (kz_log_read_results(log, batch->first_index, 1, &result, &ignored) != KZ_OK)
        result = KZ_RESULT_NONE;
    (void)kz_line_format(batch->first_index, kz_batch_term(batch, 0), &entry, result, line);
    (void)fprintf(stderr, "%s\n", line);
    counts->commands++;
}

enum kz_status kz_restore_point_list_omitted(struct kz_log *log, uint64_t last,
                                             struct kz_error *error)
{
    struct omitted_counts counts = {0};
    for (uint64_t index = last + 1; index <= kz_log_last_index(log); index++) {
        struct kz_batch *batch = NULL;
        enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, error);
        if (status == KZ_CORRUPT) {
            counts.unreadable++;
            continue;
        }
        if (status != KZ_OK) return status;
        list_entry(log, batch, &counts);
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
