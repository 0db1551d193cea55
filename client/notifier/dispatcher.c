/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher of notifications. A job moves from the queue of checks to the queue of its
 * channel, and from there into flight. It waits in a separate list for a retry, or for daytime. */
#include "client/notifier/dispatcher.h"

#include "client/common/process/logger.h"
#include "client/notifier/subscription_check.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TICK_MS 1000
/* The delay before the first retry. It doubles with each further attempt, up to the maximum. */
#define RETRY_FIRST_MS 1000
#define RETRY_MAX_MS   600000
#define WARNING_MS     60000 /* The time between warnings while a channel keeps failing. */
/* The maximum number of jobs that one queue runs in one iteration of the event loop. */
#define JOBS_MAX 1000

/* A job to check one subscription and to send it the notification that is due, if any. */
struct notification_job {
    struct kz_dispatcher *dispatcher;
    struct notification_job *next;
    /* The subscription's number. The job holds no pointer, because the subscription may be erased
     * while the job waits. */
    uint64_t subscription;
    uint8_t channel;
    bool is_backlog;
    bool was_refused;
    unsigned failures;
    /* A waiting job runs when both have come: a time on the event loop's clock, and one on the
     * cluster's. */
    uint64_t retry_ms;
    int64_t daytime;
    struct kz_report report; /* What the message in flight says. */
};

struct job_queue {
    struct notification_job *first;
    struct notification_job **last;
};

struct channel {
    struct job_queue due;
    unsigned in_flight;
    uint64_t refused_count; /* The jobs with `was_refused`. */
    uint64_t next_warning_ms;
    struct kz_channel_metrics metrics;
};

struct kz_dispatcher {
    struct kz_dispatcher_options options;
    struct kz_catalogue *catalogues[KZ_SUBSCRIPTION_LANGUAGES];
    uv_idle_t wake; /* Active while there may be something to send. */
    uv_timer_t tick;
    struct job_queue checks;
    struct job_queue waiting;
    struct channel channels[KZ_CHANNEL_END];
    /* True if a write to the subscription store failed. Sending pauses until it succeeds again. */
    bool has_store_error;
    struct kz_error store_error;
    uint64_t next_warning_ms; /* For decisions that cannot be read. */
    bool is_stopping;
    unsigned open_handles;
    uint64_t unlogged[KZ_DELIVERY_END]; /* The attempts since the last summary in the log. */
};

/* ---- Jobs ---- */

static void on_wake(uv_idle_t *idle);

static void wake(struct kz_dispatcher *dispatcher)
{
    if (!dispatcher->is_stopping) (void)uv_idle_start(&dispatcher->wake, on_wake);
}

static void push(struct job_queue *queue, struct notification_job *job)
{
    job->next = NULL;
    *(queue->first == NULL ? &queue->first : queue->last) = job;
    queue->last = &job->next;
}

static struct notification_job *pop(struct job_queue *queue)
{
    struct notification_job *job = queue->first;

    if (job != NULL) queue->first = job->next;
    return job;
}

static void set_backlog(struct notification_job *job, bool is_backlog)
{
    struct kz_channel_metrics *metrics = &job->dispatcher->channels[job->channel].metrics;

    if (job->is_backlog == is_backlog) return;
    KZ_ASSERT(is_backlog || metrics->backlog > 0);
    job->is_backlog = is_backlog;
    metrics->backlog = is_backlog ? metrics->backlog + 1 : metrics->backlog - 1;
    if (metrics->backlog == 0) metrics->is_failing = false;
}

/* Frees JOB. SUBSCRIPTION is NULL if it was erased. */
static void finish(struct notification_job *job, struct kz_subscription *subscription)
{
    struct channel *channel = &job->dispatcher->channels[job->channel];

    if (subscription != NULL) subscription->is_queued = false;
    if (job->was_refused && --channel->refused_count == 0) channel->metrics.refusal[0] = '\0';
    set_backlog(job, false);
    free(job);
}

void kz_dispatcher_check(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    if (subscription->is_queued) return;
    struct notification_job *job = kz_allocator_system.allocate(NULL, sizeof *job);
    *job = (struct notification_job){.dispatcher = dispatcher,
                                     .subscription = subscription->number,
                                     .channel = subscription->channel};
    subscription->is_queued = true;
    push(&dispatcher->checks, job);
    wake(dispatcher);
}

/* ---- The store ---- */

static void note_store_status(struct kz_dispatcher *dispatcher, enum kz_status status,
                              const struct kz_error *error)
{
    if (status == KZ_OK || dispatcher->has_store_error) return;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
    dispatcher->has_store_error = true;
    dispatcher->store_error = *error;
}

static void store(struct kz_dispatcher *dispatcher, const struct kz_subscription *subscription)
{
    struct kz_error error;
    enum kz_status status =
        kz_subscription_store_put_unsynced(dispatcher->options.store, subscription, &error);

    note_store_status(dispatcher, status, &error);
}

static void erase(struct notification_job *job, struct kz_subscription *subscription)
{
    struct kz_error error;
    enum kz_status status =
        kz_subscription_store_erase_unsynced(job->dispatcher->options.store, subscription, &error);

    note_store_status(job->dispatcher, status, &error);
    finish(job, NULL);
}

static bool read_situation(const struct kz_dispatcher *dispatcher, const struct kz_machine *machine,
                           int64_t now, uint64_t application, struct kz_situation *out_situation)
{
    const struct kz_view view = {.machine = machine,
                                 .now = now,
                                 .changes = dispatcher->options.changes,
                                 .log = dispatcher->options.log};

    return kz_situation_read(&view, application, out_situation);
}

void kz_dispatcher_mark_notified(struct kz_dispatcher *dispatcher,
                                 struct kz_subscription *subscription)
{
    struct kz_situation situation;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);

    if (machine != NULL &&
        read_situation(dispatcher, machine, now, subscription->application, &situation))
        subscription->notified = kz_notified_all(&situation);
}

void kz_dispatcher_repeat(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    subscription->notified.turn = 0;
    kz_dispatcher_check(dispatcher, subscription);
}

void kz_dispatcher_end(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    memset(subscription->code_hash, 0, sizeof subscription->code_hash);
    kz_dispatcher_check(dispatcher, subscription);
}

/* ---- Finding what is due ---- */

/* Returns true if MACHINE lacks entries that SUBSCRIPTION already covers, because its node lags or
 * was restored. Its state could then undo what the family was told. */
static bool is_behind(const struct kz_machine *machine, const struct kz_subscription *subscription)
{
    return kz_notified_covers(&subscription->notified, kz_machine_applied(machine) + 1,
                              kz_machine_time(machine));
}

static void warn_unreadable(struct kz_dispatcher *dispatcher, const struct kz_error *error)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);

    if (now_ms < dispatcher->next_warning_ms) return;
    dispatcher->next_warning_ms = now_ms + WARNING_MS;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
}

/* Returns the subscription of JOB if a notification can be sent to it now. JOB's report and
 * OUT_SITUATION then describe it. Otherwise returns NULL, and JOB is finished or waits. */
static struct kz_subscription *examine(struct notification_job *job,
                                       const struct kz_machine *machine, int64_t now,
                                       struct kz_situation *out_situation)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);

    if (subscription == NULL) {
        finish(job, NULL);
        return NULL;
    }
    if (is_behind(machine, subscription) ||
        !read_situation(dispatcher, machine, now, subscription->application, out_situation)) {
        push(&dispatcher->waiting, job);
        return NULL;
    }
    struct kz_subscription_check check;
    struct kz_error error;
    enum kz_status status = kz_subscription_check(dispatcher->options.store, subscription,
                                                  out_situation, &check, &error);

    if (status != KZ_OK && status != KZ_NOT_FOUND) warn_unreadable(dispatcher, &error);
    if (check.has_changed) store(dispatcher, subscription);
    job->daytime = check.daytime;
    if (check.must_erase) {
        erase(job, subscription);
    } else if (check.due == KZ_NOTIFICATION_NONE) {
        finish(job, subscription);
    } else if (status != KZ_OK) {
        set_backlog(job, job->daytime == 0);
        push(&dispatcher->waiting, job);
    } else if (job->daytime != 0) {
        set_backlog(job, false);
        job->failures = 0; /* A failure in the morning raises the alert again. */
        push(&dispatcher->waiting, job);
    } else {
        set_backlog(job, true);
        job->report = kz_report_of(check.due, out_situation);
        return subscription;
    }
    return NULL;
}

/* ---- Sending, and recording the outcome ---- */

static const char *reason_of(const struct kz_delivery *delivery)
{
    return delivery->reason == NULL ? "unknown" : delivery->reason;
}

static void count_attempt(struct notification_job *job, const struct kz_delivery *delivery)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct channel *channel = &dispatcher->channels[job->channel];

    KZ_ASSERT(channel->in_flight > 0);
    channel->in_flight--;
    channel->metrics.attempts[delivery->result]++;
    dispatcher->unlogged[delivery->result]++;
    if (delivery->result == KZ_DELIVERY_ACCEPTED) {
        channel->metrics.is_failing = false;
        channel->metrics.refusal[0] = '\0';
    }
    if (delivery->result != KZ_DELIVERY_RETRY) return;
    channel->refused_count += !job->was_refused;
    job->was_refused = true;
    if (job->failures == 0) channel->metrics.is_failing = true;
    if (channel->metrics.is_failing)
        (void)snprintf(channel->metrics.refusal, sizeof channel->metrics.refusal,
                       "the last notification was refused: %s", reason_of(delivery));
}

static void log_failure(const struct notification_job *job, uint64_t application,
                        const struct kz_delivery *delivery)
{
    struct channel *channel = &job->dispatcher->channels[job->channel];
    const char *name = kz_channel_name(job->channel);
    const char *reason = reason_of(delivery);
    uint64_t now_ms = uv_now(job->dispatcher->options.loop);

    if (delivery->result == KZ_DELIVERY_REJECTED) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "address_unknown channel=%s application=%" PRIu64 " reason=%s", name,
                        application, reason);
    } else if (now_ms >= channel->next_warning_ms ||
               (job->failures == 0 && !channel->metrics.is_failing)) {
        channel->next_warning_ms = now_ms + WARNING_MS;
        kz_logger_write(KZ_LEVEL_WARNING,
                        "notification_refused channel=%s application=%" PRIu64 " reason=%s", name,
                        application, reason);
    }
}

static void schedule_retry(struct notification_job *job, uint32_t retry_after_s)
{
    uint64_t wait_ms = RETRY_FIRST_MS;

    for (unsigned i = 0; i < job->failures && wait_ms < RETRY_MAX_MS; i++)
        wait_ms *= 2;
    if (wait_ms > RETRY_MAX_MS) wait_ms = RETRY_MAX_MS;
    if (wait_ms < retry_after_s * UINT64_C(1000)) wait_ms = retry_after_s * UINT64_C(1000);
    job->failures++;
    job->retry_ms = uv_now(job->dispatcher->options.loop) + wait_ms;
    push(&job->dispatcher->waiting, job);
}

static void on_sent(void *data, const struct kz_delivery *delivery)
{
    static const uint8_t outcomes[KZ_DELIVERY_END] = {[KZ_DELIVERY_ACCEPTED] = KZ_OUTCOME_SENT,
                                                      [KZ_DELIVERY_RETRY] = KZ_OUTCOME_TRYING,
                                                      [KZ_DELIVERY_REJECTED] = KZ_OUTCOME_FAILED};
    struct notification_job *job = data;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);

    if (subscription != NULL && delivery->result != KZ_DELIVERY_ACCEPTED &&
        !dispatcher->is_stopping)
        log_failure(job, subscription->application, delivery);
    count_attempt(job, delivery);
    wake(dispatcher);
    if (subscription == NULL) {
        finish(job, NULL);
        return;
    }
    subscription->notification = (uint8_t)job->report.notification;
    subscription->outcome = outcomes[delivery->result];
    if (delivery->result == KZ_DELIVERY_RETRY) {
        if (job->failures == 0) store(dispatcher, subscription);
        schedule_retry(job, delivery->retry_after_s);
    } else if (kz_notification_is_final(job->report.notification)) {
        erase(job, subscription);
    } else {
        (void)dispatcher->options.current_state(dispatcher->options.context,
                                                &subscription->sent_at);
        kz_notified_add_report(&subscription->notified, &job->report);
        subscription->notified.pending |= subscription->recurred;
        store(dispatcher, subscription);
        finish(job, subscription);
        kz_dispatcher_check(dispatcher, subscription); /* More may be due. */
    }
}

static void send_message(struct notification_job *job, struct kz_subscription *subscription,
                         const struct kz_situation *situation)
{
    static struct kz_notification_text message;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    const struct kz_sender *sender = &dispatcher->options.senders[job->channel];

    dispatcher->channels[job->channel].in_flight++;
    subscription->recurred = 0;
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

static bool can_send(const struct kz_dispatcher *dispatcher, unsigned number)
{
    const struct kz_sender *sender = &dispatcher->options.senders[number];
    const struct channel *channel = &dispatcher->channels[number];

    return channel->due.first != NULL && !dispatcher->has_store_error &&
           (sender->send == NULL || channel->in_flight < sender->in_flight_max);
}

static void on_wake(uv_idle_t *idle)
{
    struct kz_dispatcher *dispatcher = idle->data;
    struct kz_situation situation;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);

    (void)uv_idle_stop(idle);
    /* If nothing can be sent now, the next tick tries again. */
    if (machine == NULL || dispatcher->has_store_error || dispatcher->is_stopping) return;
    for (unsigned i = 0; i < JOBS_MAX && dispatcher->checks.first != NULL; i++) {
        struct notification_job *job = pop(&dispatcher->checks);
        if (examine(job, machine, now, &situation) != NULL)
            push(&dispatcher->channels[job->channel].due, job);
    }
    for (unsigned number = 0; number < KZ_CHANNEL_END; number++) {
        for (unsigned i = 0; i < JOBS_MAX && can_send(dispatcher, number); i++) {
            struct notification_job *job = pop(&dispatcher->channels[number].due);
            struct kz_subscription *subscription = examine(job, machine, now, &situation);
            if (subscription != NULL) send_message(job, subscription, &situation);
        }
        if (can_send(dispatcher, number)) wake(dispatcher);
    }
    if (dispatcher->checks.first != NULL) wake(dispatcher);
}

/* ---- Periodic work, once a second ---- */

static void release_waiting_jobs(struct kz_dispatcher *dispatcher)
{
    struct job_queue waiting = dispatcher->waiting;
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    int64_t now = 0;

    (void)dispatcher->options.current_state(dispatcher->options.context, &now);
    dispatcher->waiting.first = NULL;
    for (struct notification_job *job; (job = pop(&waiting)) != NULL;) {
        bool has_come = job->retry_ms <= now_ms && !kz_is_before_daytime(now, job->daytime);
        push(has_come ? &dispatcher->checks : &dispatcher->waiting, job);
    }
}

static bool is_idle(const struct kz_dispatcher *dispatcher)
{
    for (unsigned number = 0; number < KZ_CHANNEL_END; number++)
        if (dispatcher->channels[number].in_flight > 0) return false;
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

    note_store_status(dispatcher, status, &error);
    dispatcher->has_store_error = status != KZ_OK;
    release_waiting_jobs(dispatcher);
    log_summary(dispatcher);
    wake(dispatcher);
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
    return metrics;
}

/* ---- Creating and closing ---- */

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options)
{
    static const char *const languages[KZ_SUBSCRIPTION_LANGUAGES] = {"kk", "ru", "en"};
    struct kz_dispatcher *dispatcher = kz_allocator_system.allocate(NULL, sizeof *dispatcher);

    dispatcher->options = *options;
    for (unsigned i = 0; i < KZ_SUBSCRIPTION_LANGUAGES; i++)
        dispatcher->catalogues[i] = kz_catalogue_open(languages[i]);
    (void)uv_idle_init(options->loop, &dispatcher->wake);
    (void)uv_timer_init(options->loop, &dispatcher->tick);
    dispatcher->wake.data = dispatcher->tick.data = dispatcher;
    (void)uv_timer_start(&dispatcher->tick, on_tick, TICK_MS, TICK_MS);
    return dispatcher;
}

static void free_jobs(struct job_queue *queue)
{
    for (struct notification_job *job; (job = pop(queue)) != NULL;)
        free(job);
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_dispatcher *dispatcher = handle->data;

    if (--dispatcher->open_handles > 0) return;
    free_jobs(&dispatcher->checks);
    free_jobs(&dispatcher->waiting);
    for (unsigned number = 0; number < KZ_CHANNEL_END; number++)
        free_jobs(&dispatcher->channels[number].due);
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
