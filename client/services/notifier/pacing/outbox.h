/* SPDX-License-Identifier: Apache-2.0 */
/* The messages that are due for one service: the mail server, the program or one push service. It
 * decides which of them is sent next, and when. NOW is on the cluster's clock, and NOW_MS on the
 * event loop's. */
#ifndef KZ_NOTIFIER_PACING_OUTBOX_H
#define KZ_NOTIFIER_PACING_OUTBOX_H

#include "client/services/notifier/pacing/allowance.h"
#include "client/services/notifier/pacing/pause.h"

#include <sys/queue.h>

/* There is a queue for each urgency, and a second routine one, so that the news of a loss does not
 * wait behind the thousands of messages that closing a kindergarten or a year causes. The same
 * queues follow again for the messages that keep being refused. */
#define KZ_OUTBOX_RANKS  (KZ_URGENCY_END + 1)
#define KZ_OUTBOX_QUEUES (2 * KZ_OUTBOX_RANKS)

TAILQ_HEAD(kz_outbox_queue, kz_outbox_item);

/* A message. It belongs to an outbox from kz_outbox_put() until kz_outbox_release(). */
struct kz_outbox_item {
    TAILQ_ENTRY(kz_outbox_item) link;
    struct kz_outbox *outbox;
    struct kz_outbox_queue *queue; /* NULL while it is in flight, or waits for a retry. */
    enum kz_urgency urgency;
    bool is_loss; /* The family has lost a turn or a place. Set it before kz_outbox_put(). */
    unsigned failures;
    unsigned own_failures; /* The failures that its recipient may have caused. */
    struct kz_attempt attempt;
    int64_t begun_at;
};

struct kz_outbox {
    struct kz_outbox *next;
    enum kz_channel channel;
    const char *service;
    struct kz_outbox_queue queues[KZ_OUTBOX_QUEUES];
    uint64_t item_count;
    unsigned in_flight;
    unsigned in_flight_max;
    struct kz_pause pause;
    struct kz_allowance allowance;
};

/* The condition of a channel's outboxes. */
struct kz_outbox_condition {
    bool is_paused;
    bool is_limited; /* The daily limit is used up, or holds back a message that is not urgent. */
    uint64_t blocked_s;
    uint64_t used_count; /* The messages that count towards the daily limit. */
    char text[512];      /* Why messages are held back, or "". */
};

/* SERVICE must outlive OUTBOX. The caller then loads the allowance. */
void kz_outbox_init(struct kz_outbox *outbox, enum kz_channel channel, const char *service,
                    const struct kz_sender *sender, struct kz_database *database);

/* Queues ITEM. If it is in the right queue already, it keeps its position. */
void kz_outbox_put(struct kz_outbox *outbox, struct kz_outbox_item *item, enum kz_urgency urgency);
/* Takes ITEM out of its queue, if it is in one. */
void kz_outbox_dequeue(struct kz_outbox_item *item);
void kz_outbox_release(struct kz_outbox_item *item);

/* Returns the item that may be sent now, or NULL. */
struct kz_outbox_item *kz_outbox_next(const struct kz_outbox *outbox, int64_t now, uint64_t now_ms);
/* Returns true if a pause or the daily limit holds ITEM back. */
bool kz_outbox_holds_back(const struct kz_outbox_item *item, int64_t now);

/* These functions record the beginning and the end of an attempt. They take effect even if they
 * fail. Errors: those of database.h. */
enum kz_status kz_outbox_begin(struct kz_outbox_item *item, int64_t now, uint64_t now_ms,
                               struct kz_error *error);
enum kz_status kz_outbox_end(struct kz_outbox_item *item, const struct kz_delivery *delivery,
                             int64_t now, uint64_t now_ms, struct kz_error *error);

/* Adds the condition of OUTBOX to CONDITION. */
void kz_outbox_describe(const struct kz_outbox *outbox, int64_t now,
                        struct kz_outbox_condition *condition);

#endif
