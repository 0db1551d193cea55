/* SPDX-License-Identifier: Apache-2.0 */
/* Lines on standard error, one for each event: `TIME LEVEL EVENT key=value …`. Never blocks: a line
 * for which a pipe has no room is dropped and counted. */
#ifndef KZ_JOURNAL_H
#define KZ_JOURNAL_H

#include "node/core/core.h"

/* Writes one line. FORMAT begins with the event's name. A second has at most KZ_JOURNAL_LINES_MAX
 * lines; how many were left out is told in the next one. */
void kz_journal(enum kz_notice_level level, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The same for a warning that anybody who connects can cause: it gives way to other lines. */
void kz_journal_stranger(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
