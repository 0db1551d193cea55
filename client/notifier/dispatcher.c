/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher of notifications. A job moves from the queue of checks to the outbox of its
 * service, and from there into flight. It waits in a separate list for a retry, or for daytime. */
#include "client/notifier/dispatcher.h"

#include "client/common/process/logger.h"
#include "client/notifier/subscription_check.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TICK_MS    1000
#define WARNING_MS 60000 /* The time between warnings while a channel keeps failing. */
/* The maximum number of jobs that one queue runs in one iteration of the event loop. */
#define JOBS_MAX 1000

TAILQ_HEAD(job_queue, notification_job);

/* A job to check one subscription and to send it the notification that is due, if any. */
struct notification_job {
    struct kz_outbox_item item; /* It comes first, so that an item can be converted to its job. */
    struct kz_dispatcher *dispatcher;
    TAILQ_ENTRY(notification_job) link;
    struct job_queue *queue; /* NULL while the message is in flight. */
    /* The subscription's number. The job holds no pointer, because the subscription may be erased
     * while the job waits. */
    uint64_t subscription;
    uint8_t channel;
    bool is_backlog;
    bool was_refused;
    /* A waiting job runs when both have come: a time on the event loop's clock, and one on the
     * cluster's. */
    uint64_t retry_ms;
    int64_t daytime;
    struct kz_report report; /* What the message in flight says. */
};

struct channel {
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
    struct job_queue due; /* The jobs that are queued in an outbox, by their last examination. */
    struct kz_outbox *outboxes;
    struct channel channels[KZ_CHANNEL_END];
    /* True if a write to the subscription store failed. Sending pauses until it succeeds again. */
    bool has_store_error;
    struct kz_error store_error;
    uint64_t next_warning_ms; /* For decisions that cannot be read. */
    bool needs_review;        /* True once a second, to examine the jobs in `due` again. */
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

/* Moves JOB to the end of QUEUE, or into no queue if that is NULL. */
static void push(struct job_queue *queue, struct notification_job *job)
{
    if (queue != &job->dispatcher->due) kz_outbox_dequeue(&job->item);
    if (job->queue != NULL) TAILQ_REMOVE(job->queue, job, link);
    if (queue != NULL) TAILQ_INSERT_TAIL(queue, job, link);
    job->queue = queue;
}

static int64_t cluster_time(const struct kz_dispatcher *dispatcher)
{
    int64_t now = 0;

    (void)dispatcher->options.current_state(dispatcher->options.context, &now);
    return now;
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
    push(NULL, job);
    kz_outbox_release(&job->item);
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

/* ---- Outboxes ---- */

static struct kz_outbox *outbox_of(struct kz_dispatcher *dispatcher, enum kz_channel channel,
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
    note_store_status(dispatcher, kz_allowance_load(&(*next)->allowance, &error), &error);
    return *next;
}

/* Lets the family's page show that the notification of JOB is delayed. */
static void mark_trying(const struct notification_job *job, struct kz_subscription *subscription)
{
    if (subscription->outcome == KZ_OUTCOME_TRYING &&
        subscription->notification == job->report.notification)
        return;
    subscription->notification = (uint8_t)job->report.notification;
    subscription->outcome = KZ_OUTCOME_TRYING;
    store(job->dispatcher, subscription);
}

static void enqueue(struct notification_job *job, struct kz_subscription *subscription,
                    const struct kz_situation *situation)
{
    enum kz_urgency urgency = subscription->is_confirmed ? KZ_ROUTINE : KZ_CONFIRMATION;

    /* This includes earlier news, because the news of the turn has to wait for it. */
    if (subscription->is_confirmed && situation->exists &&
        kz_application_turn(&situation->application) != 0)
        urgency = KZ_URGENT;
    push(&job->dispatcher->due, job);
    kz_outbox_put(outbox_of(job->dispatcher, job->channel, subscription->address), &job->item,
                  urgency);
    if (kz_outbox_holds_back(&job->item, situation->view.now)) mark_trying(job, subscription);
}

void kz_dispatcher_resume(struct kz_dispatcher *dispatcher)
{
    struct kz_error error;

    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next) {
        kz_pause_skip_wait(&outbox->pause);
        if (outbox->allowance.blocked_until == 0) continue;
        outbox->pause.is_paused = true;
        note_store_status(dispatcher, kz_allowance_block(&outbox->allowance, 0, &error), &error);
    }
}

/* ---- Finding what is due ---- */

/* Returns true if MACHINE lacks entries that SUBSCRIPTION already covers, because its node lags or
 * was restored. Its state could then undo what the family was told. */
static bool is_behind(const struct kz_machine *machine, const struct kz_subscription *subscription)
{
    return kz_notified_covers(&subscription->notified, kz_machine_applied(machine) + 1,
                              kz_machine_time(machine));
}

/* After a restore to before a jump of the clock, a record can cover entries that are dated far in
 * the future. The ledger will not get those again, so the record is moved back to its end. */
static void forget_future(struct kz_dispatcher *dispatcher, const struct kz_machine *machine,
                          int64_t now, struct kz_subscription *subscription)
{
    const int64_t skew_max_ms = 3600000;
    if (subscription->notified.time <= now + skew_max_ms ||
        kz_machine_time(machine) > now + skew_max_ms)
        return;
    subscription->notified.index = kz_machine_applied(machine);
    subscription->notified.time = kz_machine_time(machine);
    store(dispatcher, subscription);
}

static void warn_unreadable(struct kz_dispatcher *dispatcher, const struct kz_error *error)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);

    if (now_ms < dispatcher->next_warning_ms) return;
    dispatcher->next_warning_ms = now_ms + WARNING_MS;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
}

/* Returns the subscription of JOB if a notification is due, and queues JOB. Its report and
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
    forget_future(dispatcher, machine, now, subscription);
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
        job->item.failures = 0; /* A failure in the morning raises the alert again. */
        push(&dispatcher->waiting, job);
    } else {
        set_backlog(job, true);
        job->report = kz_report_of(check.due, out_situation);
        enqueue(job, subscription, out_situation);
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
               (!job->item.attempt.is_retry && !channel->metrics.is_failing)) {
        channel->next_warning_ms = now_ms + WARNING_MS;
        kz_logger_write(KZ_LEVEL_WARNING,
                        "notification_refused channel=%s application=%" PRIu64 " reason=%s", name,
                        application, reason);
    }
}

static void on_sent(void *data, const struct kz_delivery *delivery)
{
    struct notification_job *job = data;
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);
    int64_t now = cluster_time(dispatcher);
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    struct kz_error error;

    note_store_status(dispatcher, kz_outbox_end(&job->item, delivery, now, now_ms, &error), &error);
    wake(dispatcher);
    if (delivery->fault == KZ_FAULT_UNTRIED) {
        push(&dispatcher->checks, job);
        return;
    }
    if (subscription != NULL && delivery->result != KZ_DELIVERY_ACCEPTED &&
        !dispatcher->is_stopping)
        log_failure(job, subscription->application, delivery);
    count_attempt(job, delivery);
    if (subscription == NULL) {
        finish(job, NULL);
    } else if (delivery->result == KZ_DELIVERY_RETRY) {
        mark_trying(job, subscription);
        job->retry_ms = now_ms + kz_backoff_ms(job->item.failures - 1);
        push(&dispatcher->waiting, job);
    } else if (kz_notification_is_final(job->report.notification)) {
        erase(job, subscription);
    } else {
        subscription->notification = (uint8_t)job->report.notification;
        subscription->outcome =
            delivery->result == KZ_DELIVERY_ACCEPTED ? KZ_OUTCOME_SENT : KZ_OUTCOME_FAILED;
        subscription->sent_at = now;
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
    struct kz_error error;
    enum kz_status status =
        kz_outbox_begin(&job->item, situation->view.now, uv_now(dispatcher->options.loop), &error);

    note_store_status(dispatcher, status, &error);
    push(NULL, job);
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

static void send_from(struct kz_dispatcher *dispatcher, const struct kz_outbox *outbox,
                      const struct kz_machine *machine, int64_t now)
{
    const struct kz_sending_limits *limits = &outbox->allowance.limits;
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    struct kz_situation situation;

    /* A message that is more urgent may still be among the checks. */
    if (limits->per_minute + limits->per_day > 0 && !TAILQ_EMPTY(&dispatcher->checks)) return;
    for (unsigned i = 0; i < JOBS_MAX; i++) {
        struct kz_outbox_item *item = kz_outbox_next(outbox, now, now_ms);
        if (item == NULL || dispatcher->has_store_error) return;
        struct notification_job *job = (struct notification_job *)item;
        struct kz_subscription *subscription = examine(job, machine, now, &situation);
        /* The examination may have changed the job's urgency or its service. */
        if (subscription != NULL && kz_outbox_next(outbox, now, now_ms) == item)
            send_message(job, subscription, &situation);
    }
    wake(dispatcher);
}

/* Examines the first jobs of QUEUE, each at most once. */
static void examine_first(struct job_queue *queue, const struct kz_machine *machine, int64_t now)
{
    const struct notification_job *last = TAILQ_LAST(queue, job_queue);
    struct notification_job *next = TAILQ_FIRST(queue);
    struct kz_situation situation;

    for (unsigned i = 0; i < JOBS_MAX && next != NULL; i++) {
        struct notification_job *job = next;
        next = job == last ? NULL : TAILQ_NEXT(job, link);
        (void)examine(job, machine, now, &situation);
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
    if (dispatcher->needs_review) examine_first(&dispatcher->due, machine, now);
    dispatcher->needs_review = false;
    examine_first(&dispatcher->checks, machine, now);
    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next)
        send_from(dispatcher, outbox, machine, now);
    if (!TAILQ_EMPTY(&dispatcher->checks)) wake(dispatcher);
}

/* ---- Periodic work, once a second ---- */

static void release_waiting_jobs(struct kz_dispatcher *dispatcher)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);
    int64_t now = cluster_time(dispatcher);

    for (struct notification_job *next = TAILQ_FIRST(&dispatcher->waiting); next != NULL;) {
        struct notification_job *job = next;
        next = TAILQ_NEXT(job, link);
        if (job->retry_ms <= now_ms && !kz_is_before_daytime(now, job->daytime))
            push(&dispatcher->checks, job);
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

    note_store_status(dispatcher, status, &error);
    dispatcher->has_store_error = status != KZ_OK;
    release_waiting_jobs(dispatcher);
    log_summary(dispatcher);
    dispatcher->needs_review = true;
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
    for (struct kz_outbox *outbox = dispatcher->outboxes; outbox != NULL; outbox = outbox->next)
        kz_outbox_describe(outbox, cluster_time(dispatcher),
                           &metrics.channels[outbox->channel].condition);
    return metrics;
}

/* ---- Creating and closing ---- */

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options)
{
    static const char *const languages[KZ_SUBSCRIPTION_LANGUAGES] = {"kk", "ru", "en"};
    struct kz_dispatcher *dispatcher = kz_allocator_system.allocate(NULL, sizeof *dispatcher);

    dispatcher->options = *options;
    TAILQ_INIT(&dispatcher->checks);
    TAILQ_INIT(&dispatcher->waiting);
    TAILQ_INIT(&dispatcher->due);
    /* A stored block or count must be visible before the first message is due. */
    for (enum kz_channel channel = KZ_CHANNEL_NONE + 1; channel < KZ_CHANNEL_END; channel++)
        (void)outbox_of(dispatcher, channel, "");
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
    for (struct notification_job *next = TAILQ_FIRST(queue); next != NULL;) {
        struct notification_job *job = next;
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
