/* SPDX-License-Identifier: Apache-2.0 */
/* The dispatcher's state, which only this folder uses. A job moves from the queue of checks to the
 * outbox of its service, and from there into flight. It waits in a separate list for a retry, or
 * for daytime. */
#ifndef KZ_NOTIFIER_DISPATCH_JOBS_H
#define KZ_NOTIFIER_DISPATCH_JOBS_H

#include "client/services/notifier/dispatch/dispatcher.h"

/* The time between warnings while a channel keeps failing. */
#define KZ_DISPATCH_WARNING_MS 60000
/* The maximum number of jobs that one queue runs in one iteration of the event loop. */
#define KZ_DISPATCH_JOBS_MAX 1000

TAILQ_HEAD(kz_dispatch_queue, kz_dispatch_job);

/* A job to check one subscription and to send it the notification that is due, if any. */
struct kz_dispatch_job {
    struct kz_outbox_item item; /* It comes first, so that an item can be converted to its job. */
    struct kz_dispatcher *dispatcher;
    TAILQ_ENTRY(kz_dispatch_job) link;
    struct kz_dispatch_queue *queue; /* NULL while the message is in flight. */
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

struct kz_dispatch_channel {
    uint64_t refused_count; /* The jobs with `was_refused`. */
    uint64_t next_warning_ms;
    struct kz_channel_metrics metrics;
};

struct kz_dispatcher {
    struct kz_dispatcher_options options;
    struct kz_catalogue *catalogues[KZ_SUBSCRIPTION_LANGUAGES];
    uv_idle_t wake; /* Active while there may be something to send. */
    uv_idle_cb on_wake;
    uv_timer_t tick;
    struct kz_dispatch_queue checks;
    struct kz_dispatch_queue waiting;
    struct kz_dispatch_queue
        due; /* The jobs that are queued in an outbox, by their last examination. */
    struct kz_outbox *outboxes;
    struct kz_dispatch_channel channels[KZ_CHANNEL_END];
    /* True if a write to the subscription store failed. Sending pauses until it succeeds again. */
    bool has_store_error;
    struct kz_error store_error;
    uint64_t next_warning_ms; /* For decisions that cannot be read. */
    bool needs_review;        /* True once a second, to examine the jobs in `due` again. */
    bool is_stopping;
    unsigned open_handles;
    uint64_t unlogged[KZ_DELIVERY_END]; /* The attempts since the last summary in the log. */
};

/* Lets the jobs run in the next iteration of the event loop. */
void kz_dispatch_wake(struct kz_dispatcher *dispatcher);
int64_t kz_dispatch_cluster_time(const struct kz_dispatcher *dispatcher);

/* Queues a check of SUBSCRIPTION, unless it has a job already. */
void kz_dispatch_job_add(struct kz_dispatcher *dispatcher, struct kz_subscription *subscription);
/* Moves JOB to the end of QUEUE, or into no queue if that is NULL. */
void kz_dispatch_job_move(struct kz_dispatch_queue *queue, struct kz_dispatch_job *job);
void kz_dispatch_job_set_backlog(struct kz_dispatch_job *job, bool is_backlog);
/* Frees JOB. SUBSCRIPTION is NULL if it was erased. */
void kz_dispatch_job_finish(struct kz_dispatch_job *job, struct kz_subscription *subscription);

/* Pauses all sending if STATUS is an error. */
void kz_dispatch_note_store_status(struct kz_dispatcher *dispatcher, enum kz_status status,
                                   const struct kz_error *error);
void kz_dispatch_store(struct kz_dispatcher *dispatcher,
                       const struct kz_subscription *subscription);
/* This also frees JOB. */
void kz_dispatch_job_erase_subscription(struct kz_dispatch_job *job,
                                        struct kz_subscription *subscription);
/* Lets the family's page show that the notification of JOB is delayed. */
void kz_dispatch_job_mark_trying(const struct kz_dispatch_job *job,
                                 struct kz_subscription *subscription);

/* Returns the outbox of the service of ADDRESS, which it creates if necessary. */
struct kz_outbox *kz_dispatch_outbox(struct kz_dispatcher *dispatcher, enum kz_channel channel,
                                     const char *address);

#endif
