/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher of notifications. It keeps one queue of jobs for each channel, and a list of jobs
 * that wait for a retry with exponential backoff. */
#include "client/gateway/notify/dispatcher.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"

#include <inttypes.h>
#include <stdlib.h>

#define TICK_MS    1000
#define COMPACT_MS 3600000
#define DAY_MS     INT64_C(86400000)
/* The time after which an unconfirmed subscription is erased. */
#define UNCONFIRMED_MS (7 * DAY_MS)
/* The delay before the first retry. It doubles with each further attempt. */
#define RETRY_FIRST_MS 1000
#define RETRY_MAX_MS   3600000 /* The maximum delay between retries. */
/* The maximum number of attempts for one message. Together they take about a day. */
#define ATTEMPTS_MAX 35
/* The maximum number of subscriptions that are checked in one iteration of the event loop. */
#define CHECKS_MAX 1000

/* A job to check one subscription and to send it the notification that is due, if any. */
struct notification_job {
    struct kz_dispatcher *dispatcher;
    struct notification_job *next;
    /* The subscription's ID. The job holds no pointer, because the subscription may be erased while
     * the job waits. */
    uint64_t subscription;
    uint8_t channel;
    unsigned attempts;
    uint64_t due_ms;                   /* The time of the next retry, on the event loop's clock. */
    enum kz_notification notification; /* The notification that is in flight. */
    /* What the family will have been told once this notification is sent. After sending, it is
     * stored in the subscription, so that the same news is not sent again. */
    struct kz_notified_state notified;
};

struct job_queue {
    struct notification_job *first;
    struct notification_job **last;
};

struct kz_dispatcher {
    struct kz_dispatcher_options options;
    struct kz_catalogue *catalogues[3];
    uv_timer_t wake; /* Fires when there may be something to send. */
    uv_timer_t tick;
    struct job_queue ready[KZ_CHANNEL_END];
    struct notification_job *retries; /* The jobs that wait for a retry, in no particular order. */
    unsigned in_flight[KZ_CHANNEL_END];
    uint64_t compacted_ms;
    /* True if a write to the subscription store failed. Sending pauses until it succeeds again. */
    bool has_store_error;
    bool is_stopping;
    unsigned open_timers;
    /* Message counts since the last summary was logged: successful sends, retries and failures. */
    uint64_t sent;
    uint64_t retried;
    uint64_t failed;
};

/* ---- The job queues ---- */

static void on_wake(uv_timer_t *timer);

static void wake(struct kz_dispatcher *dispatcher)
{
    if (!dispatcher->is_stopping && !uv_is_active((uv_handle_t *)&dispatcher->wake))
        (void)uv_timer_start(&dispatcher->wake, on_wake, 0, 0);
}

static void push(struct kz_dispatcher *dispatcher, struct notification_job *job)
{
    struct job_queue *job_queue = &dispatcher->ready[job->channel];

    job->next = NULL;
    *job_queue->last = job;
    job_queue->last = &job->next;
    wake(dispatcher);
}

static struct notification_job *pop(struct job_queue *job_queue)
{
    struct notification_job *job = job_queue->first;

    if (job == NULL) return NULL;
    job_queue->first = job->next;
    if (job_queue->first == NULL) job_queue->last = &job_queue->first;
    return job;
}

void kz_dispatcher_check(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    if (subscription->is_queued) return;
    struct notification_job *job = kz_allocator_system.allocate(NULL, sizeof *job);
    *job = (struct notification_job){.dispatcher = dispatcher,
                                     .subscription = subscription->number,
                                     .channel = subscription->channel};
    subscription->is_queued = true;
    push(dispatcher, job);
}

void kz_dispatcher_application_changed(struct kz_dispatcher *dispatcher, uint64_t application,
                                       int64_t time)
{
    struct kz_subscription *subscriptions[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count =
        kz_subscription_store_list(dispatcher->options.store, application, subscriptions);

    for (unsigned i = 0; i < count; i++) {
        if (time > subscriptions[i]->changed_at) subscriptions[i]->changed_at = time;
        kz_dispatcher_check(dispatcher, subscriptions[i]);
    }
}

void kz_dispatcher_check_all(struct kz_dispatcher *dispatcher)
{
    uint32_t cursor = 0;

    for (struct kz_subscription *subscription;
         (subscription = kz_subscription_store_next(dispatcher->options.store, &cursor)) != NULL;)
        kz_dispatcher_check(dispatcher, subscription);
}

/* ---- Finding the notifications that are due ---- */

/* The current state of a subscription's application, with its territory's local time. */
struct context {
    struct kz_application_view application;
    struct kz_local local;
    int64_t now;
};

/* Fills OUT with the current state of the application that SUBSCRIPTION is for. Returns false if
 * the subscription is obsolete, for one of these reasons:
 * - The child has enrolled, or the application was withdrawn.
 * - The family's secret code has been replaced.
 * - The family did not confirm its notification address in time. */
static bool read_context(const struct kz_subscription *subscription,
                         const struct kz_machine *machine, int64_t now, struct context *out)
{
    uint8_t code[KZ_ID_SIZE];
    const struct kz_view view = {.machine = machine, .now = now};

    out->now = now;
    return kz_machine_application(machine, subscription->application, &out->application) &&
           out->application.state != KZ_ENROLLED && out->application.state != KZ_WITHDRAWN &&
           kz_machine_secret(machine, subscription->application, code) &&
           memcmp(code, subscription->code_hash, sizeof code) == 0 &&
           (subscription->is_confirmed || subscription->sent_at == 0 ||
            now - subscription->sent_at < UNCONFIRMED_MS) &&
           kz_local_read(&view, out->application.queue.territory, &out->local);
}

static void record_state(struct kz_dispatcher *dispatcher,
                         const struct kz_subscription *subscription)
{
    struct kz_error error;

    if (kz_subscription_store_put_unsynced(dispatcher->options.store, subscription, &error) ==
        KZ_OK)
        return;
    if (!dispatcher->has_store_error)
        kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
    dispatcher->has_store_error = true;
}

static bool is_equal(const struct kz_notified_state *a, const struct kz_notified_state *b)
{
    return a->turn == b->turn && a->last_day == b->last_day && a->years == b->years;
}

/* Returns the notification that is due for SUBSCRIPTION. OUT_NOTIFIED receives the record of what
 * the family will then have been told. The caller stores that record in the subscription after
 * sending.
 *
 * News of an event, such as the offer of a place, expires. It is skipped if the application last
 * changed more than a day ago.
 */
static enum kz_notification find_due(struct kz_dispatcher *dispatcher,
                                     struct kz_subscription *subscription,
                                     const struct context *context,
                                     struct kz_notified_state *out_notified)
{
    struct kz_notified_state notified = subscription->notified;
    enum kz_notification notification = KZ_NOTIFICATION_NONE;

    if (!subscription->is_confirmed) {
        bool was_requested =
            subscription->outcome == KZ_OUTCOME_SENT || subscription->outcome == KZ_OUTCOME_FAILED;
        return was_requested ? KZ_NOTIFICATION_NONE : KZ_NOTIFICATION_CONFIRM;
    }
    for (;;) {
        notification =
            kz_notification_find(&context->application, &context->local, &notified, out_notified);
        if (!kz_notification_can_expire(notification) ||
            context->now - subscription->changed_at < DAY_MS)
            break;
        notified = *out_notified;
        if (subscription->outcome == KZ_OUTCOME_TRYING) subscription->outcome = KZ_OUTCOME_FAILED;
    }
    if (notification == KZ_NOTIFICATION_NONE && !is_equal(out_notified, &subscription->notified)) {
        subscription->notified = *out_notified;
        record_state(dispatcher, subscription);
    }
    return notification;
}

void kz_dispatcher_repeat(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    subscription->notified.turn = 0;
    (void)dispatcher->options.current_state(dispatcher->options.context, &subscription->changed_at);
    kz_dispatcher_check(dispatcher, subscription);
}

void kz_dispatcher_mark_notified(struct kz_dispatcher *dispatcher,
                                 struct kz_subscription *subscription)
{
    struct context context;
    struct kz_notified_state notified;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);

    if (machine == NULL || !read_context(subscription, machine, now, &context)) return;
    while (kz_notification_find(&context.application, &context.local, &subscription->notified,
                                &notified) != KZ_NOTIFICATION_NONE)
        subscription->notified = notified;
}

/* ---- Sending, and recording the outcome ---- */

static void finish(struct notification_job *job, struct kz_subscription *subscription)
{
    subscription->is_queued = false;
    /* Check the subscription again, because its application may have changed while the message was
     * in flight. */
    kz_dispatcher_check(job->dispatcher, subscription);
    free(job);
}

static void erase(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription)
{
    struct kz_error error;

    if (kz_subscription_store_erase(dispatcher->options.store, subscription, &error) == KZ_OK)
        return;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
    dispatcher->has_store_error = true;
}

static void schedule_retry(struct notification_job *job)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    uint64_t wait_ms = RETRY_FIRST_MS;

    for (unsigned i = 1; i < job->attempts && wait_ms < RETRY_MAX_MS; i++)
        wait_ms *= 2;
    job->due_ms =
        uv_now(dispatcher->options.loop) + (wait_ms < RETRY_MAX_MS ? wait_ms : RETRY_MAX_MS);
    job->next = dispatcher->retries;
    dispatcher->retries = job;
    dispatcher->retried++;
}

static void on_sent(void *data, const struct kz_delivery *delivery)
{
    enum kz_delivery_result result = delivery->result;
    struct notification_job *job = data;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);
    int64_t now = 0;

    dispatcher->in_flight[job->channel]--;
    if (subscription == NULL) {
        free(job);
        return;
    }
    wake(dispatcher);
    subscription->notification = (uint8_t)job->notification;
    if (result == KZ_DELIVERY_RETRY && ++job->attempts < ATTEMPTS_MAX) {
        subscription->outcome = KZ_OUTCOME_TRYING;
        schedule_retry(job);
        return;
    }
    if (result == KZ_DELIVERY_REJECTED && job->channel == KZ_CHANNEL_PUSH) {
        free(job);
        erase(dispatcher, subscription); /* The browser has revoked its permission. */
        return;
    }
    (void)dispatcher->options.current_state(dispatcher->options.context, &now);
    subscription->outcome = result == KZ_DELIVERY_ACCEPTED ? KZ_OUTCOME_SENT : KZ_OUTCOME_FAILED;
    subscription->sent_at = now;
    if (job->notification != KZ_NOTIFICATION_CONFIRM) subscription->notified = job->notified;
    record_state(dispatcher, subscription);
    if (result == KZ_DELIVERY_ACCEPTED) {
        dispatcher->sent++;
    } else {
        dispatcher->failed++;
    }
    finish(job, subscription);
}

/* Checks the subscription of JOB and sends the notification that is due, if any. */
static void run_job(struct notification_job *job, const struct kz_machine *machine, int64_t now)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    const struct kz_sender *sender = &dispatcher->options.senders[job->channel];
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);
    struct context context;
    static struct kz_notification_text message;

    if (subscription == NULL) {
        free(job);
        return;
    }
    if (!read_context(subscription, machine, now, &context)) {
        free(job);
        erase(dispatcher, subscription);
        return;
    }
    job->notification = find_due(dispatcher, subscription, &context, &job->notified);
    if (job->notification == KZ_NOTIFICATION_NONE) {
        subscription->is_queued = false;
        free(job);
        return;
    }
    dispatcher->in_flight[job->channel]++;
    if (sender->send == NULL) {
        /* The channel is disabled. Retry, because the operator may enable it again. */
        on_sent(job, &(struct kz_delivery){.result = KZ_DELIVERY_RETRY});
        return;
    }
    kz_notification_text_write(subscription, job->notification, &context.application,
                               dispatcher->catalogues[subscription->language],
                               dispatcher->options.portal, &message);
    sender->send(sender->context, &message, on_sent, job);
}

static void on_wake(uv_timer_t *timer)
{
    struct kz_dispatcher *dispatcher = timer->data;
    int64_t now = 0;
    const struct kz_machine *machine =
        dispatcher->options.current_state(dispatcher->options.context, &now);
    unsigned checked = 0;

    /* If nothing can be sent now, the next tick tries again. */
    if (machine == NULL || dispatcher->has_store_error || dispatcher->is_stopping) return;
    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++) {
        unsigned limit = dispatcher->options.senders[channel].send == NULL
                             ? CHECKS_MAX
                             : dispatcher->options.senders[channel].in_flight_max;
        while (dispatcher->in_flight[channel] < limit && dispatcher->ready[channel].first != NULL) {
            if (checked++ == CHECKS_MAX) {
                wake(dispatcher);
                return;
            }
            run_job(pop(&dispatcher->ready[channel]), machine, now);
        }
    }
}

/* ---- Periodic work, once a second ---- */

static void requeue_due_retries(struct kz_dispatcher *dispatcher)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);

    for (struct notification_job **link = &dispatcher->retries; *link != NULL;) {
        struct notification_job *job = *link;
        if (job->due_ms > now_ms) {
            link = &job->next;
        } else {
            *link = job->next;
            push(dispatcher, job);
        }
    }
}

static unsigned count_in_flight(const struct kz_dispatcher *dispatcher)
{
    unsigned count = 0;

    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        count += dispatcher->in_flight[channel];
    return count;
}

static void log_summary(struct kz_dispatcher *dispatcher)
{
    bool is_quiet = dispatcher->sent + dispatcher->retried + dispatcher->failed == 0;

    if (is_quiet || count_in_flight(dispatcher) > 0) return;
    kz_logger_write(KZ_LEVEL_INFO, "messages told=%" PRIu64 " again=%" PRIu64 " failed=%" PRIu64,
                    dispatcher->sent, dispatcher->retried, dispatcher->failed);
    dispatcher->sent = dispatcher->retried = dispatcher->failed = 0;
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_dispatcher *dispatcher = timer->data;
    uint64_t now_ms = uv_now(timer->loop);
    struct kz_error error;

    if (dispatcher->has_store_error || now_ms - dispatcher->compacted_ms > COMPACT_MS) {
        dispatcher->compacted_ms = now_ms;
        bool is_compacted =
            kz_subscription_store_compact(dispatcher->options.store, &error) == KZ_OK;
        if (!is_compacted && !dispatcher->has_store_error)
            kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
        dispatcher->has_store_error = !is_compacted;
    }
    requeue_due_retries(dispatcher);
    log_summary(dispatcher);
    wake(dispatcher);
}

/* ---- Creating and closing ---- */

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    struct kz_dispatcher *dispatcher = kz_allocator_system.allocate(NULL, sizeof *dispatcher);

    dispatcher->options = *options;
    dispatcher->compacted_ms = uv_now(options->loop);
    for (unsigned i = 0; i < 3; i++)
        dispatcher->catalogues[i] = kz_catalogue_open(languages[i]);
    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        dispatcher->ready[channel].last = &dispatcher->ready[channel].first;
    (void)uv_timer_init(options->loop, &dispatcher->wake);
    (void)uv_timer_init(options->loop, &dispatcher->tick);
    dispatcher->wake.data = dispatcher->tick.data = dispatcher;
    (void)uv_timer_start(&dispatcher->tick, on_tick, TICK_MS, TICK_MS);
    return dispatcher;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_dispatcher *dispatcher = handle->data;

    if (--dispatcher->open_timers > 0) return;
    for (unsigned channel = 0; channel < KZ_CHANNEL_END; channel++)
        for (struct notification_job *job; (job = pop(&dispatcher->ready[channel])) != NULL;)
            free(job);
    for (struct notification_job *job; (job = dispatcher->retries) != NULL;) {
        dispatcher->retries = job->next;
        free(job);
    }
    for (unsigned i = 0; i < 3; i++)
        kz_catalogue_close(dispatcher->catalogues[i]);
    free(dispatcher);
}

bool kz_dispatcher_stop(struct kz_dispatcher *dispatcher)
{
    dispatcher->is_stopping = true;
    return count_in_flight(dispatcher) == 0;
}

void kz_dispatcher_close(struct kz_dispatcher *dispatcher)
{
    dispatcher->open_timers = 2;
    uv_close((uv_handle_t *)&dispatcher->wake, on_closed);
    uv_close((uv_handle_t *)&dispatcher->tick, on_closed);
}
