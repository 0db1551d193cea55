/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a running `kezek load`, which submits the commands in a file. bulk_load.c reads and
 * submits the commands, bulk_load_report.c prints the outcomes, and duplicate_refusal_explanation.c
 * explains applications that were refused because the child already has one. */
#ifndef KZ_COMMANDS_BULK_LOAD_H
#define KZ_COMMANDS_BULK_LOAD_H

#include "client/cli/cli.h"

struct load {
    const struct cli *cli;
    const char *path; /* The name of the input, as used in messages. */
    struct kezek_connection *connection;
    uint64_t lines; /* The number of lines read so far. */
    uint64_t bytes;
    uint64_t bytes_total; /* The size of the input, or 0 if it is unknown. */
    uint64_t answered;
    uint64_t refused;
    uint64_t repeated;
    uint64_t refused_before; /* The number of repeated commands whose first result was a refusal. */
    bool needs_new_ids;      /* True if the ledger has the request id of a refused line. */
    bool is_dry_run;
    bool is_sending;   /* False while the file is being checked. */
    uint64_t commands; /* The number of lines read that are not blank. */
    /* The territories and kindergartens that the file names, such as "territory 3". Each maps to
     * the first line that needs it, or to 0 if the file creates it first. */
    json_t *references;
    json_t *requests; /* In a dry run, the first line that has each request id. */
    /* The number of commands that were neither accepted nor refused, for example after a
     * timeout. */
    uint64_t unanswered;
    /* The number of commands that would be at risk of being applied twice if the file were loaded
     * again. A command is counted if it may have reached the ledger and its line has no request id.
     * Each run generates a new id for such a line, so the cluster cannot detect the repetition. */
    uint64_t unsafe_to_repeat;
    bool malformed; /* True if a line was not a valid command. */
    uint64_t counts[KZ_RESULT_END];
    void
        *children; /* The search tree of imported children (see duplicate_refusal_explanation.c). */
    /* The territory of the file's first application, or 0 if it is unknown. */
    uint32_t territory;
    int32_t utc_offset_minutes; /* The UTC offset of that territory. */
    bool progress;              /* True to show a progress bar. */
    uint64_t begun_ms;
    uint64_t shown_ms;
};

/* An input line whose command has been submitted and is awaiting its outcome. */
struct loaded_line {
    struct load *load;
    uint64_t number;
    bool is_request_generated; /* True if the request id was generated because the line had none. */
};

/* Notes the references of ENTRY, which is on the last line read. A dry run also checks ranges. */
void kz_load_check_entry(struct load *load, const struct kz_entry *entry);

/* Reports each reference that does not exist as an invalid line, and fetches the UTC offset.
 * Returns the exit code of a query that failed, or EXIT_OK. */
int kz_load_check_references(struct load *load);

/* Counts the outcome of a line's command, and prints it if it failed or if the output is JSON. */
void kz_load_report_outcome(const struct loaded_line *line, const struct kezek_outcome *outcome);

#define LOAD_REASON_SIZE 320

/* Remembers the child and the date of the accepted application in OUTCOME. They are shown if a
 * later application for the same child is refused as a duplicate. Does nothing unless the
 * application is backdated, as those imported from an old waiting list are. */
void kz_load_note_child(struct load *load, uint64_t line, const struct kezek_outcome *outcome);

/* Writes to OUT why the application in OUTCOME was refused as a duplicate. If the child's existing
 * application came from the same file, the text includes the dates of both applications. Returns
 * false if the refused application is not backdated, that is, has no explicit date. */
bool kz_load_explain_duplicate(const struct load *load, const struct kezek_outcome *outcome,
                               char out[static LOAD_REASON_SIZE]);

void kz_load_forget_children(struct load *load);

/* Reports that the last line read is invalid, and stops the submission of further lines. */
void kz_load_report_malformed(struct load *load, const char *why);

/* Updates the progress bar, at most five times a second unless LAST is true. */
void kz_load_report_progress(struct load *load, bool last);

void kz_load_report_summary(const struct load *load);
void kz_load_report_dry_run(const struct load *load, bool has_passed);

#endif
