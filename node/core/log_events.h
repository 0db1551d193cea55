/* SPDX-License-Identifier: Apache-2.0 */
/* What every part of the core may do: add a line to the journal, and end the node. */
#ifndef KZ_CORE_LOG_EVENTS_H
#define KZ_CORE_LOG_EVENTS_H

#include "node/core/core.h"

#define KZ_LOG_EVENTS_MAX 32 /* lines of one step; further ones are dropped */

/* Adds a line to the journal: an event's name and `key=value` pairs. */
void kz_core_notice(struct kz_core *core, enum kz_logger_level level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Ends the node. Nothing of this step is sent or written. Of several reasons the first is kept. */
void kz_core_halt(struct kz_core *core, enum kz_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Halts with ERROR unless STATUS is KZ_OK. Returns: whether it is. */
bool kz_core_check(struct kz_core *core, enum kz_status status, const struct kz_error *error);

#endif
