/* SPDX-License-Identifier: Apache-2.0 */
/* Live updates as server-sent events. A stream can carry every ledger entry, without gaps. It can
 * also carry the lists of free kindergarten places of several territories and the states of several
 * applications, each at most once per second. */
#ifndef KZ_HANDLERS_EVENTS_H
#define KZ_HANDLERS_EVENTS_H

#include "client/services/gateway/api/call/reply.h"

struct kz_events;

struct kz_events *kz_events_create(struct kz_gateway *gateway);

void kz_events_close(struct kz_events *events);
/* Frees EVENTS. Call this after the event loop has stopped. */
void kz_events_destroy(struct kz_events *events);

/* Notes the entry that the mirror has just applied. Call it after kz_recent_add(). */
void kz_events_add_entry(struct kz_events *events, const struct kz_mirror_entry *entry);

/* Returns how many lists of free places and positions have been computed for the streams. */
uint64_t kz_events_update_count(const struct kz_events *events);

void kz_get_events(struct kz_call *call);

#endif
