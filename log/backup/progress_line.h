/* SPDX-License-Identifier: Apache-2.0 */
/* How far a long command is: a line on standard error, if that is a terminal. */
#ifndef KZ_BACKUP_PROGRESS_LINE_H
#define KZ_BACKUP_PROGRESS_LINE_H

#include <stdbool.h>
#include <stdint.h>

struct kz_progress_line {
    const char *verb; /* "verified" */
    uint64_t total;   /* entries; 0: not known */
    int64_t next_ms;
    bool on_terminal;
};

struct kz_progress_line kz_progress_line_start(const char *verb, uint64_t total);

/* Shows that DONE entries are done, at most five times a second. */
void kz_progress_line_show(struct kz_progress_line *progress, uint64_t done);

/* Removes the line. */
void kz_progress_line_end(const struct kz_progress_line *progress);

#endif
