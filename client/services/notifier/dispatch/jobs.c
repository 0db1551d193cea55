/* SPDX-License-Identifier: Apache-2.0 */
/* Moves jobs between their queues, and writes their subscriptions to the store. */
#include "client/services/notifier/dispatch/jobs.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

void kz_dispatch_wake(struct kz_dispatcher *dispatcher)
{
    if (!dispatcher->is_stopping) (void)uv_idle_start(&dispatcher->wake, dispatcher->on_wake);
}

int64_t kz_dispatch_cluster_time(const struct kz_dispatcher *dispatcher)
{
    int64_t now = 0;

    (void)dispatcher->options.current_state(dispatcher->options.context, &now);
    return now;
}

void kz_dispatch_job_add(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    if (subscription->is_queued) return;
    struct kz_dispatch_job *job = kz_allocator_system.allocate(NULL, sizeof *job);
    *job = (struct kz_dispatch_job){.dispatcher = dispatcher,
                                    .subscription = subscription->number,
                                    .channel = subscription->channel};
    subscription->is_queued = true;
    kz_dispatch_job_move(&dispatcher->checks, job);
    kz_dispatch_wake(dispatcher);
}

void kz_dispatch_job_move(struct kz_dispatch_queue *queue, struct kz_dispatch_job *job)
{
    if (queue != &job->dispatcher->due) kz_outbox_dequeue(&job->item);
    if (job->queue != NULL) TAILQ_REMOVE(job->queue, job, link);
    if (queue != NULL) TAILQ_INSERT_TAIL(queue, job, link);
    job->queue = queue;
}

void kz_dispatch_job_set_backlog(struct kz_dispatch_job *job, bool is_backlog)
{
    struct kz_channel_metrics *metrics = &job->dispatcher->channels[job->channel].metrics;

    if (job->is_backlog == is_backlog) return;
    KZ_ASSERT(is_backlog || metrics->backlog > 0);
    job->is_backlog = is_backlog;
    metrics->backlog = is_backlog ? metrics->backlog + 1 : metrics->backlog - 1;
    if (metrics->backlog == 0) metrics->is_failing = false;
}

void kz_dispatch_job_finish(struct kz_dispatch_job *job, struct kz_subscription *subscription)
{
    struct kz_dispatch_channel *channel = &job->dispatcher->channels[job->channel];

    if (subscription != NULL) subscription->is_queued = false;
    if (job->was_refused && --channel->refused_count == 0) channel->metrics.refusal[0] = '\0';
    kz_dispatch_job_set_backlog(job, false);
    kz_dispatch_job_move(NULL, job);
    kz_outbox_release(&job->item);
    free(job);
}

void kz_dispatch_note_store_status(struct kz_dispatcher *dispatcher, enum kz_status status,
                                   const struct kz_error *error)
{
    if (status == KZ_OK || dispatcher->has_store_error) return;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
    dispatcher->has_store_error = true;
    dispatcher->store_error = *error;
}

void kz_dispatch_store(struct kz_dispatcher *dispatcher, const struct kz_subscription *subscription)
{
    struct kz_error error;
    enum kz_status status =
        kz_subscription_store_put_unsynced(dispatcher->options.store, subscription, &error);

    kz_dispatch_note_store_status(dispatcher, status, &error);
}

void kz_dispatch_job_erase_subscription(struct kz_dispatch_job *job,
                                        struct kz_subscription *subscription)
{
    struct kz_error error;
    enum kz_status status =
        kz_subscription_store_erase_unsynced(job->dispatcher->options.store, subscription, &error);

    kz_dispatch_note_store_status(job->dispatcher, status, &error);
    kz_dispatch_job_finish(job, NULL);
}

void kz_dispatch_job_mark_trying(const struct kz_dispatch_job *job,
                                 struct kz_subscription *subscription)
{
    if (subscription->outcome == KZ_OUTCOME_TRYING &&
        subscription->notification == job->report.notification)
        return;
    subscription->notification = (uint8_t)job->report.notification;
    subscription->outcome = KZ_OUTCOME_TRYING;
    kz_dispatch_store(job->dispatcher, subscription);
}

struct kz_outbox *kz_dispatch_outbox(struct kz_dispatcher *dispatcher, enum kz_channel channel,
                                     const char *address)
{
    const struct kz_sender *sender = &dispatcher->options.senders[channel];
    const char *service =
        sender->service_of == NULL ? "" : sender->service_of(sender->context, address);
    struct kz_outbox **next = &dispatcher->outboxes;
    struct kz_error error;

    while (*next != NULL && ((*next)->channel != channel || strcmp((*next)->service, service) != 0))
        next = &(*next)->next;
    if (*next == NULL) {
        *next = kz_allocator_system.allocate(NULL, sizeof **next);
        kz_outbox_init(*next, channel, service, sender,
                       kz_subscription_store_database(dispatcher->options.store));
    }
    kz_dispatch_note_store_status(dispatcher, kz_allowance_load(&(*next)->allowance, &error),
                                  &error);
    return *next;
}
