/* SPDX-License-Identifier: Apache-2.0 */
/* The times at which each actor (a registered key, usually a staff device) was authorized and last
 * wrote a ledger entry. They help an administrator to identify a lost tablet in order to remove it.
 * operations/ledger_scan.h collects them, and says when they may be read. */
#ifndef KZ_API_ACTOR_LAST_ACTIVITY_H
#define KZ_API_ACTOR_LAST_ACTIVITY_H

#include <stdint.h>

struct kz_actor_activity;

struct kz_actor_activity *kz_actor_activity_create(void);
void kz_actor_activity_destroy(struct kz_actor_activity *devices);

/* Notes that the actor AUTHOR, which may be 0 for none, wrote an entry at TIME. */
void kz_actor_activity_note_author(struct kz_actor_activity *devices, uint32_t author,
                                   int64_t time);

/* Notes that the actor NUMBER was registered or changed at TIME. */
void kz_actor_activity_note_change(struct kz_actor_activity *devices, uint32_t number,
                                   int64_t time);

/* Gets two times for the actor (registered key) with the ID NUMBER. OUT_SINCE receives the time of
 * its authorization, and OUT_LAST the time of the last entry that it wrote. A time is 0 if the
 * ledger on disk has no such entry. */
void kz_actor_activity_get(const struct kz_actor_activity *devices, uint32_t number,
                           int64_t *out_since, int64_t *out_last);

#endif
