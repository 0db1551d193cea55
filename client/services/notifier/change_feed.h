/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the mirror to the dispatcher. It notes each step of a subscribed application, and
 * schedules a check of every subscription that an entry can affect (see transitions.h). */
#ifndef KZ_NOTIFIER_CHANGE_FEED_H
#define KZ_NOTIFIER_CHANGE_FEED_H

#include "client/replay/mirror/mirror.h"
#include "client/services/notifier/dispatch/dispatcher.h"

struct kz_change_feed;

struct kz_change_feed *kz_change_feed_create(uv_loop_t *loop, struct kz_mirror *mirror,
                                             struct kz_subscription_store *store,
                                             struct kz_dispatcher *dispatcher);
/* Closes FEED. The event loop frees it later. */
void kz_change_feed_close(struct kz_change_feed *feed);

/* Notes all steps that the subscriptions do not cover yet, however long the notifier was down, and
 * schedules a check of all subscriptions. Call it once, when the mirror has caught up. */
void kz_change_feed_start(struct kz_change_feed *feed);

/* Processes the entry that the mirror has just applied. */
void kz_change_feed_add_entry(struct kz_change_feed *feed, const struct kz_mirror_entry *entry);

#endif
