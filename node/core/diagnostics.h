/* SPDX-License-Identifier: Apache-2.0 */
/* Logging and halting, which every part of the core may use. */
#ifndef KZ_CORE_DIAGNOSTICS_H
#define KZ_CORE_DIAGNOSTICS_H

#include "node/core/core.h"

#define KZ_LOG_EVENTS_MAX 32 /* The limit on log events per step. Further events are dropped. */

/* Adds a log event to this step's update. FORMAT gives the event name and `key=value` pairs. */
void kz_core_log(struct kz_core *core, enum kz_logger_level level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Halts the node, and discards the messages and writes of this step. If this function is called
 * more than once, the first reason is kept. */
void kz_core_halt(struct kz_core *core, enum kz_status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Returns true if STATUS is KZ_OK. Otherwise it halts the node with ERROR and returns false. */
bool kz_core_check(struct kz_core *core, enum kz_status status, const struct kz_error *error);

#endif
