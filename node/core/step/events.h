/* SPDX-License-Identifier: Apache-2.0 */
/* The events of a step. */
#ifndef KZ_STEP_EVENTS_H
#define KZ_STEP_EVENTS_H

#include "node/core/core.h"

#define KZ_STOP_MS 5000 /* from KZ_EVENT_STOP until the node stops, drained or not */

void kz_events_take(struct kz_core *core, const struct kz_event *event);

#endif
