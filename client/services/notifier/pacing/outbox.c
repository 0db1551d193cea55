/* SPDX-License-Identifier: Apache-2.0 */
/* Orders a service's messages by urgency, and applies its pause and its allowance. */
#include "client/services/notifier/pacing/outbox.h"

#include "client/common/process/logger.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>

/* After so many refusals a message goes behind all others, so that it cannot use up the rate. */
#define OWN_FAILURES_MAX 3
/* A longer Retry-After becomes a block, which survives a restart. */
#define SHORT_WAIT_MAX_S 60

void kz_outbox_init(struct kz_outbox *outbox, enum kz_channel channel, const char *service,
                    const struct kz_sender *sender, struct kz_database *database)
{
    *outbox = (struct kz_outbox){.channel = channel,
                                 .service = service,
                                 .in_flight_max = sender->send == NULL ? 1 : sender->in_flight_max};
    for (unsigned i = 0; i < KZ_OUTBOX_QUEUES; i++)
        TAILQ_INIT(&outbox->queues[i]);
    kz_allowance_init(&outbox->allowance, database, channel, service, sender->limits);
}

/* ---- The queues ---- */

void kz_outbox_dequeue(struct kz_outbox_item *item)
{
    if (item->queue != NULL) TAILQ_REMOVE(item->queue, item, link);
    item->queue = NULL;
}

void kz_outbox_release(struct kz_outbox_item *item)
{
    if (item->outbox == NULL) return;
    KZ_ASSERT(item->outbox->item_count > 0);
    kz_outbox_dequeue(item);
    item->outbox->item_count--;
    item->outbox = NULL;
}

void kz_outbox_put(struct kz_outbox *outbox, struct kz_outbox_item *item, enum kz_urgency urgency)
{
    struct kz_outbox_queue *queue = &outbox->queues[urgency];

    if (urgency == KZ_ROUTINE && !item->is_loss) queue++;
    if (item->own_failures >= OWN_FAILURES_MAX) queue += KZ_OUTBOX_RANKS;
    if (item->queue == queue) return;
    kz_outbox_release(item);
    outbox->item_count++;
    item->outbox = outbox;
    item->queue = queue;
    item->urgency = urgency;
    if (outbox->pause.is_paused && item->failures == 0 && !TAILQ_EMPTY(queue) &&
        TAILQ_FIRST(queue)->failures > 0) {
        TAILQ_INSERT_HEAD(queue, item, link); /* A new recipient is the better probe. */
    } else {
        TAILQ_INSERT_TAIL(queue, item, link);
    }
}

struct kz_outbox_item *kz_outbox_next(const struct kz_outbox *outbox, int64_t now, uint64_t now_ms)
{
    struct kz_outbox_item *best = NULL;

    if (outbox->in_flight >= outbox->in_flight_max) return NULL;
    for (unsigned i = 0; i < KZ_OUTBOX_QUEUES; i++) {
        struct kz_outbox_item *item = TAILQ_FIRST(&outbox->queues[i]);
        if (item == NULL || !kz_pause_allows(&outbox->pause, item->failures > 0, now_ms) ||
            !kz_allowance_allows(&outbox->allowance, item->urgency, now))
            continue;
        if (!outbox->pause.is_paused) return item;
        /* Messages take turns as the probe, so that no recipient can prolong the pause. */
        if (best == NULL || item->failures < best->failures) best = item;
    }
    return best;
}

/* ---- Attempts ---- */

enum kz_status kz_outbox_begin(struct kz_outbox_item *item, int64_t now, uint64_t now_ms,
                               struct kz_error *error)
{
    struct kz_outbox *outbox = item->outbox;

    KZ_ASSERT(item->queue != NULL && outbox->in_flight < outbox->in_flight_max);
    kz_outbox_dequeue(item);
    outbox->in_flight++;
    /* After a restart, only the stored block shows that this message has to be a probe. */
    if (outbox->allowance.blocked_until != 0) outbox->pause.is_paused = true;
    item->attempt = kz_pause_begin_attempt(&outbox->pause, item->failures > 0, now_ms);
    item->begun_at = now;
    return kz_allowance_take(&outbox->allowance, item->urgency, now, error);
}

static void update_pause(const struct kz_outbox_item *item, struct kz_delivery delivery,
                         uint64_t now_ms)
{
    struct kz_pause *pause = &item->outbox->pause;
    const char *name = kz_channel_name(item->outbox->channel);
    bool was_paused = pause->is_paused;

    if (delivery.retry_after_s > SHORT_WAIT_MAX_S) delivery.retry_after_s = 0;
    kz_pause_end_attempt(pause, item->attempt, &delivery, now_ms);
    if (pause->is_paused && !was_paused)
        kz_logger_write(KZ_LEVEL_WARNING, "channel_paused channel=%s reason=%s", name,
                        pause->reason);
    if (was_paused && !pause->is_paused)
        kz_logger_write(KZ_LEVEL_INFO, "channel_resumed channel=%s", name);
}

static enum kz_status update_block(struct kz_outbox *outbox, const struct kz_delivery *delivery,
                                   int64_t now, struct kz_error *error)
{
    uint64_t left_s = kz_allowance_blocked_s(&outbox->allowance, now);
    uint32_t wait_s = delivery->fault == KZ_FAULT_DAILY_LIMIT ? KZ_ALLOWANCE_BLOCK_MAX_S
                                                              : delivery->retry_after_s;

    if (wait_s > SHORT_WAIT_MAX_S && wait_s > left_s)
        return kz_allowance_block(&outbox->allowance, now + wait_s * INT64_C(1000), error);
    bool has_ended = outbox->allowance.blocked_until != 0 && left_s == 0;
    return has_ended ? kz_allowance_block(&outbox->allowance, 0, error) : KZ_OK;
}

enum kz_status kz_outbox_end(struct kz_outbox_item *item, const struct kz_delivery *delivery,
                             int64_t now, uint64_t now_ms, struct kz_error *error)
{
    struct kz_outbox *outbox = item->outbox;
    bool was_tried = delivery->fault != KZ_FAULT_UNTRIED;

    KZ_ASSERT(outbox->in_flight > 0 && item->queue == NULL);
    outbox->in_flight--;
    update_pause(item, *delivery, now_ms);
    enum kz_status status = update_block(outbox, delivery, now, error);
    if (delivery->result != KZ_DELIVERY_RETRY) return status;
    item->failures += was_tried;
    item->own_failures +=
        delivery->fault == KZ_FAULT_RECIPIENT || delivery->fault == KZ_FAULT_UNCLEAR;
    enum kz_status refunded =
        kz_allowance_refund(&outbox->allowance, item->urgency, item->begun_at, was_tried, error);
    return refunded == KZ_OK ? status : refunded;
}

/* ---- The condition ---- */

bool kz_outbox_holds_back(const struct kz_outbox_item *item, int64_t now)
{
    const struct kz_outbox *outbox = item->outbox;

    return outbox->pause.is_paused || kz_allowance_blocked_s(&outbox->allowance, now) > 0 ||
           kz_allowance_is_used_up(&outbox->allowance, item->urgency, now);
}

static void describe_limit(const struct kz_outbox *outbox, int64_t now,
                           struct kz_outbox_condition *condition)
{
    const struct kz_allowance *allowance = &outbox->allowance;
    bool is_used_up = kz_allowance_is_used_up(allowance, KZ_URGENT, now);
    bool is_reserved = false;

    condition->used_count += kz_allowance_used(allowance, now);
    for (unsigned i = 0; i < KZ_OUTBOX_QUEUES; i++)
        is_reserved |=
            !TAILQ_EMPTY(&outbox->queues[i]) &&
            kz_allowance_is_used_up(allowance, TAILQ_FIRST(&outbox->queues[i])->urgency, now);
    if (!is_used_up && !is_reserved) return;
    condition->is_limited = true;
    (void)snprintf(condition->text, sizeof condition->text,
                   "the daily limit (%s-per-day = %" PRIu64 ") is used up%s",
                   kz_channel_name(outbox->channel), allowance->limits.per_day,
                   is_used_up ? "" : ", except for the part that is kept for turns and deadlines");
}

void kz_outbox_describe(const struct kz_outbox *outbox, int64_t now,
                        struct kz_outbox_condition *condition)
{
    uint64_t blocked_s = kz_allowance_blocked_s(&outbox->allowance, now);
    const char *reason = outbox->pause.reason[0] != '\0'
                             ? outbox->pause.reason
                             : "see the log from before the notifier's restart";

    describe_limit(outbox, now, condition);
    if (blocked_s == 0 && !(outbox->pause.is_paused && outbox->item_count > 0)) return;
    condition->is_paused = true;
    if (blocked_s > condition->blocked_s) {
        condition->blocked_s = blocked_s;
        (void)snprintf(condition->text, sizeof condition->text,
                       "paused for %" PRIu64 " more minutes because of the provider's limit: %s",
                       (blocked_s + 59) / 60, reason);
    } else if (condition->blocked_s == 0) {
        (void)snprintf(condition->text, sizeof condition->text,
                       "paused until a notification is accepted; the last one was refused: %s",
                       reason);
    }
}
