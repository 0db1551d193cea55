/* SPDX-License-Identifier: Apache-2.0 */
/* Tells families their news: finds what is due, sends it, tries again, and notes what came of it.
 *
 * Nothing that is due is stored. It follows from where an application stands and from what its
 * address was told (pending_notification.h), so it is found again after a restart.
 *
 * Invariants:
 * 1. An address is told one thing at a time.
 * 2. What was told is noted before the next message to that address. So a message comes twice only
 *    if the process ended between the two.
 * 3. Nothing is sent while the copy of the ledger is behind the nodes'. */
#ifndef KZ_NOTIFY_DISPATCHER_H
#define KZ_NOTIFY_DISPATCHER_H

#include "client/gateway/notify/subscription_store.h"
#include "client/gateway/notify/templates.h"
#include "client/replay/mirror/mirror.h"

#include <uv.h>

enum kz_answered {
    KZ_ANSWERED_YES,
    KZ_ANSWERED_LATER, /* the other side is away, or wants it later */
    KZ_ANSWERED_NEVER, /* there is no such address */
};

typedef void (*kz_sent)(void *data, enum kz_answered answered);

/* A way to send letters. */
struct kz_sender {
    /* Sends LETTER, valid during the call, and calls SENT with DATA once, later. NULL: the operator
     * did not switch this way on. */
    void (*send)(void *context, const struct kz_notification_text *letter, kz_sent sent,
                 void *data);
    void *context;
    unsigned most; /* letters under way at the same time */
};

struct kz_dispatcher_options {
    uv_loop_t *loop;
    struct kz_subscription_store *book;
    struct kz_sender senders[KZ_WAY_END];
    const char *portal; /* its address for families, without a slash at the end */
    /* Tells the nodes' time. Returns: the copy of the ledger; NULL while it is behind. */
    const struct kz_machine *(*look)(void *context, int64_t *out_now);
    void *context;
};

struct kz_dispatcher;

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options);

/* Begins no message more. Returns: whether none is under way. Then it can be closed. */
bool kz_dispatcher_stop(struct kz_dispatcher *teller);
void kz_dispatcher_close(struct kz_dispatcher *teller); /* the loop frees it */

/* Takes notice that an entry of TIME changed APPLICATION. */
void kz_dispatcher_notice(struct kz_dispatcher *teller, uint64_t application, int64_t time);

/* Looks at all addresses: for last days and years, and for applications that ended. */
void kz_dispatcher_look_at_all(struct kz_dispatcher *teller);

/* Looks at ADDRESS, which was added or confirmed just now. */
void kz_dispatcher_look(struct kz_dispatcher *teller, struct kz_subscription *address);

/* Brings what ADDRESS knows up to date without a message: its family sees the page now. */
void kz_dispatcher_settle(struct kz_dispatcher *teller, struct kz_subscription *address);

#endif
