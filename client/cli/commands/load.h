/* SPDX-License-Identifier: Apache-2.0 */
/* A load under way: what load.c reads and sends, load_report.c tells. */
#ifndef KZ_COMMANDS_LOAD_H
#define KZ_COMMANDS_LOAD_H

#include "client/cli/cli.h"

struct load {
    const struct cli *cli;
    const char *path; /* as it is named in messages */
    struct kezek_connection *connection;
    uint64_t lines; /* read so far */
    uint64_t bytes;
    uint64_t bytes_in_all; /* 0: not known */
    uint64_t answered;
    uint64_t refused;
    uint64_t repeated;
    uint64_t unanswered; /* without a result */
    uint64_t twice;      /* in the ledger, or perhaps, by request ids that were drawn for them */
    bool malformed;      /* a line was no command */
    uint64_t counts[KZ_RESULT_END];
    void *children;             /* that came in (load_duplicates.c) */
    uint32_t territory;         /* of the first application of a file; 0: not known */
    int32_t utc_offset_minutes; /* its clock */
    bool progress;              /* show a bar */
    uint64_t begun_ms;
    uint64_t shown_ms;
};

/* A line under way. */
struct loaded_line {
    struct load *load;
    uint64_t number;
    bool drawn; /* its request id */
};

/* Notes what became of a line, and tells it. */
void kz_load_report_outcome(const struct loaded_line *line, const struct kezek_outcome *outcome);

#define LOAD_REASON_SIZE 320

/* Notes that a line was accepted, if it is a child of an older register. */
void kz_load_note_child(struct load *load, uint64_t line, const struct kezek_outcome *outcome);

/* Writes why OUTCOME is a duplicate, with both dates if the other one came with this load. Returns:
 * false for a child without a date of its own. */
bool kz_load_explain_duplicate(const struct load *load, const struct kezek_outcome *outcome,
                               char out[static LOAD_REASON_SIZE]);

void kz_load_forget_children(struct load *load);

/* Says what is wrong with the line that was read last. */
void kz_load_report_malformed(struct load *load, const char *why);

/* Shows the bar, at most five times a second unless LAST. */
void kz_load_report_progress(struct load *load, bool last);

void kz_load_report_summary(const struct load *load);

#endif
