/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher of notifications. It sends the notifications that are due (due_notification.h),
 * retries them and records the outcome.
 *
 * Invariants:
 * 1. A subscription has at most one job, and so at most one message in flight.
 * 2. A notification stays due until its channel accepts it or says that the address does not exist.
 *    That outcome is recorded before the next message is sent to the same subscription, so a
 *    message is sent twice only if the process exits, or the connection breaks, before the outcome
 *    is known.
 * 3. The text is written at each attempt, from the current state. A retry is never out of date.
 * 4. Each service has its own outbox, so a slow or paused service delays no other.
 * 5. Nothing is sent while `current_state` returns NULL, or at night.
 * 6. Nothing is sent about an application that staff ended quietly (store/decisions.h).
 */
#ifndef KZ_NOTIFIER_DISPATCH_DISPATCHER_H
#define KZ_NOTIFIER_DISPATCH_DISPATCHER_H

#include "client/services/notifier/pacing/outbox.h"
#include "client/services/notifier/store/subscription_store.h"
#include "client/services/shared/details/directory.h"

#include <uv.h>

struct kz_dispatcher_options {
    uv_loop_t *loop;
    struct kz_subscription_store *store;
    struct kz_details_directory *directory; /* The kindergartens' addresses. */
    const struct kz_change_index *changes;
    const struct kz_mirror *mirror;
    struct kz_sender senders[KZ_CHANNEL_END];
    const char *portal; /* The portal's public URL, without a trailing slash. */
    /* Writes the cluster's current time to OUT_NOW. Returns the mirror's state machine, or NULL
     * while the notifier must not act, for example because the mirror is behind the cluster. */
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

/* Schedules a check of SUBSCRIPTION, which sends whatever is due. */
void kz_dispatcher_check(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);

/* The caller of the next three functions then stores the subscription. */

/* Marks SUBSCRIPTION as up to date, so that no message is sent about its application's current
 * state. Call this when the family is viewing the application's page, and so already knows that
 * state. */
void kz_dispatcher_mark_notified(struct kz_dispatcher *dispatcher,
                                 struct kz_subscription *subscription);

/* Sends the notification of the current turn, referral or transfer to SUBSCRIPTION again, if there
 * is one. */
void kz_dispatcher_repeat(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);

/* Switches SUBSCRIPTION off. It no longer belongs to the family code, and is erased after a final
 * notification. */
void kz_dispatcher_end(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);

/* Lets each paused service be probed at once, even if its provider has imposed a block. */
void kz_dispatcher_resume(struct kz_dispatcher *dispatcher);

/* Returns why the store cannot be written, or NULL. Sending pauses until it can. */
const char *kz_dispatcher_store_problem(const struct kz_dispatcher *dispatcher);

struct kz_dispatcher_metrics {
    struct kz_channel_metrics {
        uint64_t attempts[KZ_DELIVERY_END]; /* By result, since the start. */
        /* The subscriptions with a notification that is due and not yet accepted. Those that wait
         * for daytime are not counted. */
        uint64_t backlog;
        /* True if the first attempt of a notification has failed, the channel has accepted nothing
         * since, and there is still a backlog. */
        bool is_failing;
        /* The reason for that failure, or "". Unlike `is_failing`, it lasts through the night:
         * until the channel accepts a notification, or no refused one is left. */
        char refusal[512];
        struct kz_outbox_condition condition;
    } channels[KZ_CHANNEL_END];
};

struct kz_dispatcher_metrics kz_dispatcher_metrics(const struct kz_dispatcher *dispatcher);

#endif
