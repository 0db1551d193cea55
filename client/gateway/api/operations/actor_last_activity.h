/* SPDX-License-Identifier: Apache-2.0 */
/* The times at which each actor (a registered key, usually a staff device) was authorized and last
 * wrote a ledger entry. They help an administrator to identify a lost tablet in order to remove it.
 *
 * The state machine does not keep these times, so a worker thread scans the ledger. The first
 * request scans all of it, at about a million entries per second. Later requests scan only the new
 * entries.
 */
#ifndef KZ_API_ACTOR_LAST_ACTIVITY_H
#define KZ_API_ACTOR_LAST_ACTIVITY_H

#include "client/gateway/api/call/reply.h"

struct kz_actor_activity;

struct kz_actor_activity *kz_actor_activity_create(void);
void kz_actor_activity_destroy(struct kz_actor_activity *devices);

/* Scans the ledger entries that were added since the last scan, and then calls RESPOND with CALL.
 * If the ledger cannot be read, it sends the error response `busy` instead. */
void kz_actor_activity_scan(struct kz_call *call, void (*respond)(struct kz_call *call));

/* Gets two times for the actor (registered key) with the ID NUMBER. OUT_SINCE receives the time of
 * its authorization, and OUT_LAST the time of the last entry that it wrote. A time is 0 if the
 * ledger on disk has no such entry. Call this only from the callback of
 * kz_actor_activity_scan(). */
void kz_actor_activity_get(const struct kz_actor_activity *devices, uint32_t number,
                           int64_t *out_since, int64_t *out_last);

#endif
