/* SPDX-License-Identifier: Apache-2.0 */
/* A progress line for long-running commands. It is shown on standard error if that is a
 * terminal. */
#ifndef KZ_BACKUP_PROGRESS_LINE_H
#define KZ_BACKUP_PROGRESS_LINE_H

#include <stdint.h>

struct kz_progress_line {
    const char *verb; /* The word that begins the line, such as "verified". */
    uint64_t total;   /* The total number of entries, or 0 if it is unknown. */
    int64_t next_ms;
    bool on_terminal;
};

struct kz_progress_line kz_progress_line_start(const char *verb, uint64_t total);

/* Shows that DONE entries have been processed. The line is redrawn at most five times a second. */
void kz_progress_line_show(struct kz_progress_line *progress, uint64_t done);

/* Erases the line. */
void kz_progress_line_end(const struct kz_progress_line *progress);

#endif
