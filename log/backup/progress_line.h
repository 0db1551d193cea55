/* SPDX-License-Identifier: Apache-2.0 */
/* How far a long command is: a line on standard error, if that is a terminal. */
#ifndef KZ_PROGRESS_H
#define KZ_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

struct kz_progress {
    const char *verb; /* "verified" */
    uint64_t total;   /* entries; 0: not known */
    int64_t next_ms;
    bool on_terminal;
};

struct kz_progress kz_progress_start(const char *verb, uint64_t total);

/* Shows that DONE entries are done, at most five times a second. */
void kz_progress_show(struct kz_progress *progress, uint64_t done);

/* Removes the line. */
void kz_progress_end(const struct kz_progress *progress);

#endif
