/* SPDX-License-Identifier: Apache-2.0 */
/* Sends messages, and records each outcome in the store, the metrics and the log. */
#include "client/services/notifier/dispatch/sending.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/dispatch/examination.h"

#include <inttypes.h>
#include <stdio.h>

static const char *reason_of(const struct kz_delivery *delivery)
{
    return delivery->reason == NULL ? "unknown" : delivery->reason;
}

static void count_attempt(struct kz_dispatch_job *job, const struct kz_delivery *delivery)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_dispatch_channel *channel = &dispatcher->channels[job->channel];

    channel->metrics.attempts[delivery->result]++;
    dispatcher->unlogged[delivery->result]++;
    if (delivery->result == KZ_DELIVERY_ACCEPTED) {
        channel->metrics.is_failing = false;
        channel->metrics.refusal[0] = '\0';
    }
    if (delivery->result != KZ_DELIVERY_RETRY) return;
    channel->refused_count += !job->was_refused;
    job->was_refused = true;
    if (!job->item.attempt.is_retry) channel->metrics.is_failing = true;
    if (channel->metrics.is_failing)
        (void)snprintf(channel->metrics.refusal, sizeof channel->metrics.refusal,
                       "the last notification was refused: %s", reason_of(delivery));
}

static void log_failure(const struct kz_dispatch_job *job, uint64_t application,
                        const struct kz_delivery *delivery)
{
    struct kz_dispatch_channel *channel = &job->dispatcher->channels[job->channel];
    const char *name = kz_channel_name(job->channel);
    const char *reason = reason_of(delivery);
    uint64_t now_ms = uv_now(job->dispatcher->options.loop);

    if (delivery->result == KZ_DELIVERY_REJECTED) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "address_unknown channel=%s application=%" PRIu64 " reason=%s", name,
                        application, reason);
    } else if (now_ms >= channel->next_warning_ms ||
               (!job->item.attempt.is_retry && !channel->metrics.is_failing)) {
        channel->next_warning_ms = now_ms + KZ_DISPATCH_WARNING_MS;
        kz_logger_write(KZ_LEVEL_WARNING,
                        "notification_refused channel=%s application=%" PRIu64 " reason=%s", name,
                        application, reason);
    }
}

static bool is_overtaken(const struct kz_dispatch_job *job,
                         const struct kz_subscription *subscription)
{
    return (subscription->overtaken & KZ_NOTIFICATION_BIT(job->report.notification)) != 0;
}

static void on_sent(void *data, const struct kz_delivery *delivery)
{
    struct kz_dispatch_job *job = data;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);
    int64_t now = kz_dispatch_cluster_time(dispatcher);
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    struct kz_error error;

    kz_dispatch_note_store_status(dispatcher,
                                  kz_outbox_end(&job->item, delivery, now, now_ms, &error), &error);
    kz_dispatch_wake(dispatcher);
    if (delivery->fault == KZ_FAULT_UNTRIED) {
        kz_dispatch_job_move(&dispatcher->checks, job);
        return;
    }
    if (subscription != NULL && delivery->result != KZ_DELIVERY_ACCEPTED &&
        !dispatcher->is_stopping)
        log_failure(job, subscription->application, delivery);
    count_attempt(job, delivery);
    if (subscription == NULL) {
        kz_dispatch_job_finish(job, NULL);
    } else if (delivery->result == KZ_DELIVERY_RETRY) {
        kz_dispatch_job_mark_trying(job, subscription);
        job->retry_ms = now_ms + kz_backoff_ms(job->item.failures - 1);
        kz_dispatch_job_move(&dispatcher->waiting, job);
    } else if (kz_notification_is_final(job->report.notification) &&
               !is_overtaken(job, subscription)) {
        kz_dispatch_job_erase_subscription(job, subscription);
    } else {
        subscription->notification = (uint8_t)job->report.notification;
        subscription->outcome =
            delivery->result == KZ_DELIVERY_ACCEPTED ? KZ_OUTCOME_SENT : KZ_OUTCOME_FAILED;
        subscription->sent_at = now;
        if (!is_overtaken(job, subscription))
            kz_notified_add_report(&subscription->notified, &job->report);
        kz_dispatch_store(dispatcher, subscription);
        kz_dispatch_job_finish(job, subscription);
        kz_dispatch_job_add(dispatcher, subscription); /* More may be due. */
    }
}

static void send_message(struct kz_dispatch_job *job, struct kz_subscription *subscription,
                         const struct kz_situation *situation)
{
    static struct kz_notification_text message;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    const struct kz_sender *sender = &dispatcher->options.senders[job->channel];
    struct kz_error error;
    enum kz_status status =
        kz_outbox_begin(&job->item, situation->view.now, uv_now(dispatcher->options.loop), &error);

    kz_dispatch_note_store_status(dispatcher, status, &error);
    kz_dispatch_job_move(NULL, job);
    subscription->overtaken = 0;
    if (sender->send == NULL) {
        on_sent(job, &(struct kz_delivery){.result = KZ_DELIVERY_RETRY,
                                           .reason = "this channel is no longer configured"});
        return;
    }
    kz_notification_text_write(
        subscription, job->report.notification, situation, dispatcher->options.directory,
        dispatcher->catalogues[subscription->language], dispatcher->options.portal, &message);
    sender->send(sender->context, &message, on_sent, job);
}

void kz_dispatch_send(struct kz_dispatcher *dispatcher, const struct kz_outbox *outbox,
                      const struct kz_machine *machine, int64_t now)
{
    const struct kz_sending_limits *limits = &outbox->allowance.limits;
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    struct kz_situation situation;

    /* A message that is more urgent may still be among the checks. */
    if (limits->per_minute + limits->per_day > 0 && !TAILQ_EMPTY(&dispatcher->checks)) return;
    for (unsigned i = 0; i < KZ_DISPATCH_JOBS_MAX; i++) {
        struct kz_outbox_item *item = kz_outbox_next(outbox, now, now_ms);
        if (item == NULL || dispatcher->has_store_error) return;
        struct kz_dispatch_job *job = (struct kz_dispatch_job *)item;
        struct kz_subscription *subscription =
            kz_dispatch_job_examine(job, machine, now, &situation);
        /* The examination may have changed the job's urgency or its service. */
        if (subscription != NULL && kz_outbox_next(outbox, now, now_ms) == item)
            send_message(job, subscription, &situation);
    }
    kz_dispatch_wake(dispatcher);
}
