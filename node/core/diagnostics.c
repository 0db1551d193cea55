/* SPDX-License-Identifier: Apache-2.0 */
/* Records log events and the reason for a halt in the core's state, for the step's update. */
#include "node/core/diagnostics.h"

#include "node/core/state.h"

#include <stdarg.h>
#include <stdio.h>

void kz_core_log(struct kz_core *core, enum kz_logger_level level, const char *format, ...)
{
    if (core->log_event_count == KZ_LOG_EVENTS_MAX) return;

    struct kz_log_event *event = &core->log_events[core->log_event_count++];
    event->level = level;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(event->text, sizeof(event->text), format, arguments);
    va_end(arguments);
}

void kz_core_halt(struct kz_core *core, enum kz_status status, const char *format, ...)
{
    if (core->halted) return;

    core->halted = true;
    core->halt.status = status;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(core->halt.text, sizeof(core->halt.text), format, arguments);
    va_end(arguments);
}

bool kz_core_check(struct kz_core *core, enum kz_status status, const struct kz_error *error)
{
    if (status != KZ_OK) kz_core_halt(core, status, "%s", error->text);
    return status == KZ_OK;
}
