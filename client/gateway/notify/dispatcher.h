/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher of notifications. It finds the notifications that are due, sends them, retries
 * them and records the outcome.
 *
 * Pending notifications are not stored. They are derived from the state of each application and the
 * last state that was reported to each subscription (due_notification.h), so a restart finds
 * them again.
 *
 * Invariants:
 * 1. A subscription has at most one message in flight.
 * 2. The outcome of a message is recorded before the next message is sent to the same subscription.
 *    A message is therefore sent twice only if the process exits between sending and recording it.
 * 3. Nothing is sent while the mirror is behind the cluster.
 */
#ifndef KZ_NOTIFY_DISPATCHER_H
#define KZ_NOTIFY_DISPATCHER_H

#include "client/gateway/notify/due_notification.h"
#include "client/gateway/notify/sender.h"
#include "client/gateway/notify/subscription_store.h"
#include "client/replay/mirror/mirror.h"

#include <uv.h>

struct kz_dispatcher_options {
    uv_loop_t *loop;
    struct kz_subscription_store *store;
    struct kz_sender senders[KZ_CHANNEL_END];
    const char *portal; /* The portal's public URL, without a trailing slash. */
    /* Writes the cluster's current time to OUT_NOW. Returns the mirror's state machine, or NULL
     * while the mirror is behind the cluster. */
    const struct kz_machine *(*current_state)(void *context, int64_t *out_now);
    void *context;
};

struct kz_dispatcher;

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options);

/* Stops sending new messages. Returns true if no message is in flight, in which case the dispatcher
 * can be closed. */
bool kz_dispatcher_stop(struct kz_dispatcher *dispatcher);
/* Closes the dispatcher. The event loop frees it later. */
void kz_dispatcher_close(struct kz_dispatcher *dispatcher);

/* Records that an entry with the timestamp TIME changed APPLICATION, and schedules a check of the
 * application's subscriptions. */
void kz_dispatcher_application_changed(struct kz_dispatcher *dispatcher, uint64_t application,
                                       int64_t time);

/* Schedules a check of all subscriptions. The check sends the reminders that become due as time
 * passes: a deadline is near, or the child has waited for a year. It also finds the subscriptions
 * whose applications have ended. */
void kz_dispatcher_check_all(struct kz_dispatcher *dispatcher);

/* Schedules a check of SUBSCRIPTION, for example because it was just added or confirmed. */
void kz_dispatcher_check(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);

/* Sends the notification of the current turn or referral to SUBSCRIPTION again, if there is one.
 * The caller then stores the subscription, so that the repetition survives a restart. */
void kz_dispatcher_repeat(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);

/* Marks SUBSCRIPTION as up to date, so that no message is sent about its application's current
 * state. Call this when the family is viewing the application's page, and so already knows that
 * state. */
void kz_dispatcher_mark_notified(struct kz_dispatcher *dispatcher,
                                 struct kz_subscription *subscription);

#endif
