/* SPDX-License-Identifier: Apache-2.0 */
/* Live updates as server-sent events. A stream can carry every ledger entry, without gaps. It can
 * also carry a territory's list of free kindergarten places and the state of one application, each
 * at most once per second. */
#ifndef KZ_HANDLERS_EVENTS_H
#define KZ_HANDLERS_EVENTS_H

#include "client/gateway/api/call.h"
#include "client/gateway/api/recent_entries.h"

struct kz_events;

struct kz_events *kz_events_create(struct kz_gateway *gateway);

/* Records a ledger entry that was just applied, so that the timer sends it to the open event
 * streams. */
void kz_events_add(struct kz_events *events, const struct kz_mirror_entry *entry);

void kz_events_close(struct kz_events *events);
/* Frees EVENTS. Call this after the event loop has stopped. */
void kz_events_destroy(struct kz_events *events);

/* Gets the summary of entry INDEX. Returns false if the mirror lacks the entry or cannot read
 * it. */
bool kz_events_find(const struct kz_events *events, uint64_t index,
                    struct kz_entry_summary *out_summary);

void kz_get_events(struct kz_call *call);

#endif
