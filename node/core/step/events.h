/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatch of a step's input events. */
#ifndef KZ_STEP_EVENTS_H
#define KZ_STEP_EVENTS_H

#include "node/core/core.h"

/* The longest time from KZ_EVENT_STOP until the node stops, even if work is still pending. */
#define KZ_STOP_MS 5000

void kz_events_add(struct kz_core *core, const struct kz_event *event);

#endif
