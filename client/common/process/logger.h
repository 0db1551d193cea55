/* SPDX-License-Identifier: Apache-2.0 */
/* The logger of kezekd and of the gateway's processes. It writes one line to standard error for
 * each event: `TIME LEVEL EVENT key=value …`. If standard error is the systemd journal, the line
 * begins with its priority, so that `journalctl -p warning` finds it.
 *
 * Invariants:
 * 1. The logger never blocks. A line that does not fit into the pipe is dropped.
 * 2. Errors are exempt from the rate limit.
 * 3. Dropped lines are counted. The event `lines_omitted` reports the count before the first line
 *    of a later second.
 *
 * Any thread may call these functions, and each has its own rate limit. A line must not contain the
 * body of a request or a credential. */
#ifndef KZ_PROCESS_LOGGER_H
#define KZ_PROCESS_LOGGER_H

#include "client/common/process/logger_level.h"

#define KZ_LOGGER_LINES_PER_SECOND           200
#define KZ_LOGGER_UNTRUSTED_LINES_PER_SECOND 20

/* Writes one log line, unless KZ_LOGGER_LINES_PER_SECOND lines have already been written in the
 * current second. FORMAT begins with the name of the event. Line breaks become spaces, and a long
 * line is truncated. */
void kz_logger_write(enum kz_logger_level level, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Logs a warning that an unauthenticated client can trigger at will. Such warnings are dropped at a
 * lower rate limit (KZ_LOGGER_UNTRUSTED_LINES_PER_SECOND) than other lines. A flood of them
 * therefore leaves room for the other lines. */
void kz_logger_write_untrusted(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
