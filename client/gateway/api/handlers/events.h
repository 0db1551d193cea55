/* SPDX-License-Identifier: Apache-2.0 */
/* Live events, as server-sent events: each entry without a gap, and the present state of lists and
 * of one application, once a second at most. */
#ifndef KZ_HANDLERS_EVENTS_H
#define KZ_HANDLERS_EVENTS_H

#include "client/gateway/api/call.h"
#include "client/gateway/api/recent_entries.h"

struct kz_events;

struct kz_events *kz_events_create(struct kz_gateway *gateway);

/* Tells all listeners about an entry that was just applied. */
void kz_events_take(struct kz_events *events, const struct kz_mirror_entry *entry);

void kz_events_close(struct kz_events *events);
void kz_events_destroy(struct kz_events *events); /* when the loop has ended */

/* Finds the entry INDEX. Returns: false when the gateway has none. */
bool kz_events_find(const struct kz_events *events, uint64_t index, struct kz_told *out_told);

void kz_get_events(struct kz_call *call);

#endif
