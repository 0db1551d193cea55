/* SPDX-License-Identifier: Apache-2.0 */
/* The output of `kezek load`: errors for individual lines, a progress bar and a summary. */
#include "client/cli/commands/bulk_load.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PROGRESS_MS 200
#define BAR_WIDTH   40
#define RANGE_SIZE  56

/* Erases the progress bar. The next progress update redraws it. */
static void clear_bar(struct load *load)
{
    if (load->progress && load->shown_ms > 0) (void)fputs("\r\033[K", stderr);
    load->shown_ms = 0;
}

/* ---- Individual lines ---- */

/* Prints "FILE:LINE: " and a message on standard error. */
__attribute__((format(printf, 3, 4))) static void print_error(struct load *load, uint64_t number,
                                                              const char *format, ...)
{
    char text[1024];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    clear_bar(load);
    (void)fprintf(stderr, "%s:%" PRIu64 ": %s\n", load->path, number, text);
}

static void extend(struct load_range *range, uint64_t number)
{
    if (range->first == 0) range->first = number;
    range->last = number;
}

static const char *range_text(struct load_range range, char out[static RANGE_SIZE])
{
    if (range.first == range.last)
        (void)snprintf(out, RANGE_SIZE, "line %" PRIu64, range.first);
    else
        (void)snprintf(out, RANGE_SIZE, "lines %" PRIu64 " to %" PRIu64, range.first, range.last);
    return out;
}

void kz_load_report_misplaced(struct load *load)
{
    char lines[RANGE_SIZE];

    if (load->ahead.first == 0) return;
    print_error(load, load->ahead.first,
                "out of order: %s entered the ledger ahead of line %" PRIu64,
                range_text(load->ahead, lines), load->overtaken);
    load->ahead = (struct load_range){};
}

/* Stops the load if LINE has overtaken another one. Adjacent lines share one message. */
static void check_order(const struct loaded_line *line)
{
    struct load *load = line->load;
    uint64_t overtaken = kz_load_order_check(&load->order, line);

    if (overtaken != load->overtaken) kz_load_report_misplaced(load);
    load->overtaken = overtaken;
    if (overtaken == 0) return;
    extend(&load->ahead, line->number);
    load->misplaced++;
    load->is_stopped = true;
}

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

    check_order(line);
    load->answered++;
    if (outcome->index > 0 || outcome->code == KEZEK_UNKNOWN) load->last_written = line->number;
    if (outcome->code == KEZEK_UNKNOWN) extend(&load->uncertain, line->number);
    load->unsafe_to_repeat +=
        line->is_request_generated && (outcome->code == KEZEK_OK || outcome->code == KEZEK_UNKNOWN);
    if (outcome->result != NULL) note_result(line, outcome);
    if (outcome->code == KEZEK_OK) {
        kz_load_note_child(load, line->number, outcome);
        return;
    }
    load->refused += outcome->result != NULL;
    load->unanswered += outcome->result == NULL;
    /* Only the first line without a result is printed. The summary covers the others. */
    if (outcome->result == NULL && load->unanswered > 1) return;
    if (outcome->result != NULL) {
        char reason[LOAD_REASON_SIZE];
        bool is_remembered = outcome->repeated && !line->is_request_generated;
        load->refused_before += is_remembered;
        load->needs_new_ids |= !line->is_request_generated &&
                               (outcome->index > 0 || strcmp(outcome->result, "conflict") == 0);
        bool is_known = strcmp(outcome->result, "duplicate") == 0 &&
                        kz_load_explain_duplicate(load, outcome, reason);
        print_error(load, line->number, "%s: %s%s", outcome->result,
                    is_remembered ? "refused earlier, and not tried again: " : "",
                    is_known ? reason : outcome->text);
    } else {
        print_error(load, line->number, "%s", outcome->text);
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
    print_error(load, load->lines, "%s; nothing %swas sent", why,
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

/* Says how far a load that has stopped may have come. */
static void print_stop(const struct load *load)
{
    char lines[RANGE_SIZE];

    (void)fprintf(stderr, "%s: the load stopped; ", load->path);
    if (load->uncertain.first != 0)
        (void)fprintf(stderr, "%s may have been written, but ", range_text(load->uncertain, lines));
    if (load->last_written == 0)
        (void)fputs("it wrote nothing\n", stderr);
    else
        (void)fprintf(stderr, "it wrote nothing after line %" PRIu64 "\n", load->last_written);
    if (load->misplaced > 0)
        (void)fputs("the ledger does not have the order of the file, and loading it again does not "
                    "repair that. Compare `kezek queue` with the lines named above, and check that "
                    "all nodes are upgraded\n",
                    stderr);
}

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
    } else if (load->is_stopped && load->misplaced == 0) {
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
    if (load->misplaced > 0) (void)fprintf(out, ", %" PRIu64 " out of order", load->misplaced);
    (void)fprintf(out, ", in %" PRIu64 ".%" PRIu64 " s\n", took_ms / 1000, took_ms / 100 % 10);
    if (load->is_stopped) print_stop(load);
    if (load->is_stopped || load->malformed) print_resume_hint(load);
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
