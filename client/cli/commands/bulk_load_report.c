/* SPDX-License-Identifier: Apache-2.0 */
/* The output of `kezek load`: errors for individual lines, a progress bar and a summary. */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PROGRESS_MS 200
#define BAR_WIDTH   40

/* Erases the progress bar. The next progress update redraws it. */
static void clear_bar(struct load *load)
{
    if (load->progress && load->shown_ms > 0) (void)fputs("\r\033[K", stderr);
    load->shown_ms = 0;
}

/* ---- Individual lines ---- */

static void note_result(const struct loaded_line *line, const struct kezek_outcome *outcome)
{
    struct load *load = line->load;
    uint8_t result = KZ_RESULT_OK;

    (void)kz_enum_name_find(&kz_result_names, outcome->result, strlen(outcome->result), &result);
    load->counts[result]++;
    load->repeated += outcome->repeated;
    if (!kz_cli_is_json(load->cli)) return;

    char text[ENTRY_LINE_SIZE];
    if (kz_cli_outcome_line(outcome, text)) (void)puts(text);
}

/* Counts the outcome of a line's command, and prints it if it failed or if the output is JSON. */
static void report_line(const struct loaded_line *line, const struct kezek_outcome *outcome)
{
    struct load *load = line->load;

    load->answered++;
    load->unsafe_to_repeat +=
        line->is_request_generated && (outcome->code == KEZEK_OK || outcome->code == KEZEK_UNKNOWN);
    if (outcome->result != NULL) note_result(line, outcome);
    if (outcome->code == KEZEK_OK) {
        kz_load_note_child(load, line->number, outcome);
        return;
    }
    load->refused += outcome->result != NULL;
    load->unanswered += outcome->result == NULL;
    /* When the cluster does not respond, many commands fail without a result. Print only the first
     * of those failures. */
    if (outcome->result == NULL && load->unanswered > 1) return;
    clear_bar(load);
    if (outcome->result != NULL) {
        char reason[LOAD_REASON_SIZE];
        bool is_remembered = outcome->repeated && !line->is_request_generated;
        load->refused_before += is_remembered;
        load->needs_new_ids |= !line->is_request_generated &&
                               (outcome->index > 0 || strcmp(outcome->result, "conflict") == 0);
        bool is_known = strcmp(outcome->result, "duplicate") == 0 &&
                        kz_load_explain_duplicate(load, outcome, reason);
        (void)fprintf(stderr, "%s:%" PRIu64 ": %s: %s%s\n", load->path, line->number,
                      outcome->result,
                      is_remembered ? "refused earlier, and not tried again: " : "",
                      is_known ? reason : outcome->text);
    } else {
        (void)fprintf(stderr, "%s:%" PRIu64 ": %s\n", load->path, line->number, outcome->text);
    }
}

void kz_load_report_outcome(struct loaded_line *line, const struct kezek_outcome *outcome)
{
    struct load *load = line->load;

    KZ_ASSERT(outcome->record_size <= line->record_size + KZ_TRAILER_SIZE_MAX);
    if (outcome->record_size > 0) {
        memcpy(line->record, outcome->record, outcome->record_size);
        line->record_size = outcome->record_size;
    }
    line->outcome = *outcome;
    line->outcome.record = line->record;
    line->outcome.record_size = line->record_size;
    line->has_outcome = true;
    while ((line = load->first) != NULL && line->has_outcome) {
        load->first = line->next;
        report_line(line, &line->outcome);
        free(line);
    }
}

void kz_load_report_until(struct load *load, uint64_t number)
{
    while (load->first != NULL && load->first->number <= number) {
        kezek_connection_turn(load->connection, PROGRESS_MS);
        kz_load_report_progress(load, false);
    }
}

void kz_load_report_malformed(struct load *load, const char *why)
{
    clear_bar(load);
    (void)fprintf(stderr, "%s:%" PRIu64 ": %s; nothing %swas sent\n", load->path, load->lines, why,
                  load->is_sending ? "after it " : "");
    load->malformed = true;
}

/* ---- The progress bar ---- */

void kz_load_report_progress(struct load *load, bool last)
{
    uint64_t now = kezek_now_ms();
    if (!load->progress || (!last && now < load->shown_ms + PROGRESS_MS)) return;

    load->shown_ms = now;
    if (load->bytes_total > 0) {
        char bar[BAR_WIDTH + 1];
        unsigned percent = (unsigned)(100 * load->bytes / load->bytes_total);
        unsigned filled = BAR_WIDTH * percent / 100;
        for (unsigned i = 0; i < BAR_WIDTH; i++)
            bar[i] = i < filled ? '#' : '.';
        bar[BAR_WIDTH] = '\0';
        (void)fprintf(stderr, "\r[%s] %3u %% ", bar, percent);
    } else {
        (void)fprintf(stderr, "\r%" PRIu64 " lines read, ", load->lines);
    }
    (void)fprintf(stderr, "%" PRIu64 " answered%s", load->answered, last ? "\n" : "");
}

/* ---- The summary ---- */

/* Explains how to resume a `kezek load` that stopped before the end of the file. */
static void print_resume_hint(const struct load *load)
{
    if (load->unsafe_to_repeat > 0) {
        (void)fprintf(stderr,
                      "do not load this file again unchanged: %" PRIu64
                      " lines without a \"request\" are or may be in the ledger, and would be "
                      "applied twice. Remove the lines that were answered (-o jsonl prints them), "
                      "and give each line a request id\n",
                      load->unsafe_to_repeat);
    } else if (load->unanswered > 0) {
        (void)fputs("load the file again; lines that are already in the ledger have no effect\n",
                    stderr);
    }
}

void kz_load_report_summary(const struct load *load)
{
    FILE *out = kz_cli_is_json(load->cli) ? stderr : stdout;
    uint64_t took_ms = kezek_now_ms() - load->begun_ms;

    (void)fprintf(out, "%s: %" PRIu64 " commands", load->path, load->answered);
    for (unsigned result = 0; result < KZ_RESULT_END; result++) {
        if (load->counts[result] == 0) continue;
        (void)fprintf(out, ", %" PRIu64 " %s", load->counts[result],
                      kz_enum_name(&kz_result_names, result));
    }
    if (load->repeated > 0) {
        (void)fprintf(out, " (%" PRIu64 " of them repeated: ", load->repeated);
        if (load->refused_before > 0)
            (void)fprintf(out, "%" PRIu64 " refused earlier)", load->refused_before);
        else
            (void)fputs("they were there already)", out);
    }
    if (load->unanswered > 0) {
        (void)fprintf(out, ", %" PRIu64 " without an answer", load->unanswered);
    }
    (void)fprintf(out, ", in %" PRIu64 ".%" PRIu64 " s\n", took_ms / 1000, took_ms / 100 % 10);
    if (load->unanswered > 0 || load->malformed) print_resume_hint(load);
    if (load->needs_new_ids) (void)kz_cli_fail(EXIT_OK, NEW_REQUEST_HINT);
}

void kz_load_report_dry_run(const struct load *load, bool has_passed)
{
    if (kz_cli_is_json(load->cli))
        (void)printf("{\"commands\":%" PRIu64 ",\"passed\":%s}\n", load->commands,
                     has_passed ? "true" : "false");
    (void)fprintf(kz_cli_is_json(load->cli) ? stderr : stdout,
                  "%s: %" PRIu64 " commands read, none sent; the check %s\n"
                  "not checked: permissions, request ids in the ledger, and the queue rules, such "
                  "as duplicate children, future dates or a closed register\n",
                  load->path, load->commands, has_passed ? "passed" : "failed");
}
