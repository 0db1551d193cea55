/* SPDX-License-Identifier: Apache-2.0 */
/* Lines on standard error, one for each event: `TIME LEVEL EVENT key=value …`. Never blocks: a line
 * for which a pipe has no room is dropped and counted. */
#ifndef KZ_BASE_LOGGER_H
#define KZ_BASE_LOGGER_H

#include "node/core/core.h"

/* Writes one line. FORMAT begins with the event's name. A second has at most KZ_LOG_LINES_MAX
 * lines; how many were left out is told in the next one. */
void kz_logger_write(enum kz_log_event_level level, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* The same for a warning that anybody who connects can cause: it gives way to other lines. */
void kz_logger_write_stranger(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
