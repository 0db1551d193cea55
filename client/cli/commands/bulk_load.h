/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a running `kezek load`, which submits the commands in a file. bulk_load.c reads and
 * submits the commands, bulk_load_check.c checks them, bulk_load_report.c prints the outcomes,
 * bulk_load_order.c verifies the order of their entries, and duplicate_refusal_explanation.c
 * explains applications for a child that already has one. */
#ifndef KZ_COMMANDS_BULK_LOAD_H
#define KZ_COMMANDS_BULK_LOAD_H

#include "client/cli/cli.h"

#define LOAD_BATCH_MAX 4096

/* The lines from `first` to `last`. Both are 0 if there are none. */
struct load_range {
    uint64_t first;
    uint64_t last;
};

/* The state of bulk_load_order.c. */
struct load_order {
    uint64_t *indexes; /* The increasing indexes of the lines, from the first new entry on. */
    uint32_t count;
    uint32_t capacity;
    uint64_t highest_index; /* It is UINT64_MAX after a line that has left a gap. */
    uint64_t highest_line;
};

struct load {
    const struct cli *cli;
    const char *path; /* The name of the input, as used in messages. */
    struct kezek_connection *connection;
    uint32_t actor; /* The connection's actor, or 0 if it has none yet. */
    uint64_t lines; /* The number of lines read so far. */
    uint64_t bytes;
    uint64_t bytes_total; /* The size of the input, or 0 if it is unknown. */
    uint64_t answered;
    uint64_t refused;
    uint64_t repeated;
    uint64_t refused_before; /* The number of repeated commands whose first result was a refusal. */
    bool needs_new_ids;      /* True if the ledger has the request id of a refused line. */
    bool is_dry_run;
    bool is_sending;                           /* False while the file is being checked. */
    bool is_stopped;                           /* True if no further line may be started. */
    uint64_t commands;                         /* The number of lines read that are not blank. */
    struct loaded_line *batch[LOAD_BATCH_MAX]; /* The lines that are read, but not yet started. */
    size_t batch_count;
    struct loaded_line *first; /* The list of lines that are started, but not yet reported. */
    struct loaded_line *last;
    /* The references to query next, such as "territory 3". Each maps to the first line that needs
     * it, or in a dry run to 0 if the file creates it first. */
    json_t *references;
    /* Maps a reference to true unless it is missing, or to a started line that may create it. */
    json_t *known;
    json_t *held;        /* Maps a territory to its first application that was held back. */
    uint64_t actor_line; /* A started line that may change the connection's actor, or 0. */
    int check_code;      /* The exit code of a query that failed, or EXIT_OK. */
    struct kezek_outcome failure; /* Why a query had no answer, unless its code is KEZEK_OK. */
    json_t *requests;             /* In a dry run, the first line that has each request id. */
    /* The number of commands that were neither accepted nor refused, for example after a
     * timeout. */
    uint64_t unanswered;
    struct load_range uncertain; /* The lines without a result that may be in the ledger. */
    uint64_t last_written;       /* The last line that is or may be in the ledger, or 0. */
    struct load_order order;
    uint64_t misplaced;      /* The number of lines that overtook an earlier one. */
    struct load_range ahead; /* The latest of them, until they are reported. */
    uint64_t overtaken;      /* The line that those overtook. */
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

/* A valid input line, until its outcome is reported. */
struct loaded_line {
    struct load *load;
    struct loaded_line *next;
    uint64_t number;
    bool is_request_generated; /* True if the request id was generated because the line had none. */
    bool is_creator; /* True if it creates a territory or kindergarten that is not known yet. */
    bool has_outcome;
    bool stops_load; /* True if it was not completed, so that no later line may be written. */
    struct kezek_outcome outcome;
    size_t record_size;
    size_t record_capacity; /* It leaves room for a signature. */
    uint8_t record[] __attribute__((counted_by(record_capacity)));
};

/* Notes the references of ENTRY, which is on the last line read. A dry run also checks ranges. */
void kz_load_check_entry(struct load *load, const struct kz_entry *entry);

/* Queries the noted references together, and the UTC offset. A dry run reports each missing one. */
void kz_load_check_references(struct load *load);

/* Returns false if LINE needs something missing, and fills OUT_REFUSAL. It first waits for an
 * earlier line that creates what it needs, and also returns false if the load stops meanwhile. Call
 * it for each line in order, after kz_load_check_references(). */
bool kz_load_may_send(struct loaded_line *line, struct kezek_outcome *out_refusal);

/* Notes what the accepted command of LINE has created. */
void kz_load_note_accepted(const struct loaded_line *line);

/* Waits for the outcomes of the started lines up to line NUMBER, and reports them in order. */
void kz_load_report_until(struct load *load, uint64_t number);

/* Stores the OUTCOME of the started LINE, and reports and frees the lines that are due. */
void kz_load_report_outcome(struct loaded_line *line, const struct kezek_outcome *outcome);

/* Returns the number of an earlier line that LINE has overtaken in the ledger, or 0 if there is
 * none. Call it for each line in order, once the line has its outcome. */
uint64_t kz_load_order_check(struct load_order *order, const struct loaded_line *line);

void kz_load_order_finish(struct load_order *order);

/* Prints the lines that were out of order and are not reported yet. */
void kz_load_report_misplaced(struct load *load);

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
