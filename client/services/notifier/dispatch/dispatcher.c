/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the dispatcher's jobs on the event loop. */
#include "client/services/notifier/dispatch/dispatcher.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/dispatch/examination.h"
#include "client/services/notifier/dispatch/sending.h"
#include "client/services/notifier/subscription_check.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdlib.h>

#define TICK_MS 1000

void kz_dispatcher_check(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    kz_dispatch_job_add(dispatcher, subscription);
}

void kz_dispatcher_mark_notified(struct kz_dispatcher *dispatcher,
                                 struct kz_subscription *subscription)
{
    struct kz_situation situation;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);

    if (machine != NULL &&
        kz_dispatch_read_situation(dispatcher, machine, now, subscription->application, &situation))
        subscription->notified = kz_notified_all(&situation);
}

void kz_dispatcher_repeat(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    subscription->notified.turn = 0;
    subscription->overtaken |= KZ_NOTIFICATIONS_OF_TURN;
    kz_dispatcher_check(dispatcher, subscription);
}

void kz_dispatcher_end(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    memset(subscription->code_hash, 0, sizeof subscription->code_hash);
    kz_dispatcher_check(dispatcher, subscription);
}

void kz_dispatcher_resume(struct kz_dispatcher *dispatcher)
{
    struct kz_error error;

    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next) {
        kz_pause_skip_wait(&outbox->pause);
        if (outbox->allowance.blocked_until == 0) continue;
        outbox->pause.is_paused = true;
        kz_dispatch_note_store_status(dispatcher, kz_allowance_block(&outbox->allowance, 0, &error),
                                      &error);
    }
}

static void on_wake(uv_idle_t *idle)
{
    struct kz_dispatcher *dispatcher = idle->data;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);

    (void)uv_idle_stop(idle);
    /* If nothing can be sent now, the next tick tries again. */
    if (machine == NULL || dispatcher->has_store_error || dispatcher->is_stopping) return;
    /* A job can stay in its outbox for a day. Meanwhile it may become urgent or untrue, or its
     * address may have to be erased. */
    if (dispatcher->needs_review) kz_dispatch_examine_first(&dispatcher->due, machine, now);
    dispatcher->needs_review = false;
    kz_dispatch_examine_first(&dispatcher->checks, machine, now);
    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next)
        kz_dispatch_send(dispatcher, outbox, machine, now);
    if (!TAILQ_EMPTY(&dispatcher->checks)) kz_dispatch_wake(dispatcher);
}

/* ---- Periodic work, once a second ---- */

static void release_waiting_jobs(struct kz_dispatcher *dispatcher)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    int64_t now = kz_dispatch_cluster_time(dispatcher);

    for (struct kz_dispatch_job *next = TAILQ_FIRST(&dispatcher->waiting); next != NULL;) {
        struct kz_dispatch_job *job = next;
        next = TAILQ_NEXT(job, link);
        if (job->retry_ms <= now_ms && !kz_is_before_daytime(now, job->daytime))
            kz_dispatch_job_move(&dispatcher->checks, job);
    }
}

static bool is_idle(const struct kz_dispatcher *dispatcher)
{
    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next)
        if (outbox->in_flight > 0) return false;
    return true;
}

static void log_summary(struct kz_dispatcher *dispatcher)
{
    const uint64_t *counts = dispatcher->unlogged;
    uint64_t accepted = counts[KZ_DELIVERY_ACCEPTED];

    if (accepted + counts[KZ_DELIVERY_RETRY] + counts[KZ_DELIVERY_REJECTED] == 0) return;
    if (!is_idle(dispatcher)) return;
    kz_logger_write(KZ_LEVEL_INFO, "messages told=%" PRIu64 " again=%" PRIu64 " failed=%" PRIu64,
                    accepted, counts[KZ_DELIVERY_RETRY], counts[KZ_DELIVERY_REJECTED]);
    memset(dispatcher->unlogged, 0, sizeof dispatcher->unlogged);
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_dispatcher *dispatcher = timer->data;
    struct kz_error error;
    enum kz_status status = kz_subscription_store_compact(dispatcher->options.store, &error);

    kz_dispatch_note_store_status(dispatcher, status, &error);
    dispatcher->has_store_error = status != KZ_OK;
    release_waiting_jobs(dispatcher);
    log_summary(dispatcher);
    dispatcher->needs_review = true;
    kz_dispatch_wake(dispatcher);
}

const char *kz_dispatcher_store_problem(const struct kz_dispatcher *dispatcher)
{
    return dispatcher->has_store_error ? dispatcher->store_error.text : NULL;
}

struct kz_dispatcher_metrics kz_dispatcher_metrics(const struct kz_dispatcher *dispatcher)
{
    struct kz_dispatcher_metrics metrics;

    for (unsigned number = 0; number < KZ_CHANNEL_END; number++)
        metrics.channels[number] = dispatcher->channels[number].metrics;
    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next)
        kz_outbox_describe(outbox, kz_dispatch_cluster_time(dispatcher),
                           &metrics.channels[outbox->channel].condition);
    return metrics;
}

/* ---- Creating and closing ---- */

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options)
{
    static const char *const languages[KZ_SUBSCRIPTION_LANGUAGES] = {"kk", "ru", "en"};
    struct kz_dispatcher *dispatcher = kz_allocator_system.allocate(NULL, sizeof *dispatcher);

    dispatcher->options = *options;
    dispatcher->on_wake = on_wake;
    TAILQ_INIT(&dispatcher->checks);
    TAILQ_INIT(&dispatcher->waiting);
    TAILQ_INIT(&dispatcher->due);
    /* A stored block or count must be visible before the first message is due. */
    for (enum kz_channel channel = KZ_CHANNEL_NONE + 1; channel < KZ_CHANNEL_END; channel++)
        (void)kz_dispatch_outbox(dispatcher, channel, "");
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        dispatcher->catalogues[i] = kz_catalogue_open(languages[i]);
    (void)uv_idle_init(options->loop, &dispatcher->wake);
    (void)uv_timer_init(options->loop, &dispatcher->tick);
    dispatcher->wake.data = dispatcher->tick.data = dispatcher;
    (void)uv_timer_start(&dispatcher->tick, on_tick, TICK_MS, TICK_MS);
    return dispatcher;
}

static void free_jobs(struct kz_dispatch_queue *queue)
{
    for (struct kz_dispatch_job *next = TAILQ_FIRST(queue); next != NULL;) {
        struct kz_dispatch_job *job = next;
        next = TAILQ_NEXT(job, link);
        free(job);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_dispatcher *dispatcher = handle->data;

    if (--dispatcher->open_handles > 0) return;
    free_jobs(&dispatcher->checks);
    free_jobs(&dispatcher->waiting);
    free_jobs(&dispatcher->due);
    while (dispatcher->outboxes != NULL) {
        struct kz_outbox *outbox = dispatcher->outboxes;
        dispatcher->outboxes = outbox->next;
        free(outbox);
    }
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        kz_catalogue_close(dispatcher->catalogues[i]);
    free(dispatcher);
}

bool kz_dispatcher_stop(struct kz_dispatcher *dispatcher)
{
    dispatcher->is_stopping = true;
    return is_idle(dispatcher);
}

void kz_dispatcher_close(struct kz_dispatcher *dispatcher)
{
    KZ_ASSERT(is_idle(dispatcher));
    dispatcher->open_handles = 2;
    uv_close((uv_handle_t *)&dispatcher->wake, on_closed);
    uv_close((uv_handle_t *)&dispatcher->tick, on_closed);
}
