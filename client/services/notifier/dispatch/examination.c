/* SPDX-License-Identifier: Apache-2.0 */
/* Examines jobs, and puts those that are due into their outboxes. */
#include "client/services/notifier/dispatch/examination.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/subscription_check.h"

bool kz_dispatch_read_situation(const struct kz_dispatcher *dispatcher,
                                const struct kz_machine *machine, int64_t now, uint64_t application,
                                struct kz_situation *out_situation)
{
    const struct kz_view view = {.machine = machine,
                                 .now = now,
                                 .changes = dispatcher->options.changes,
                                 .mirror = dispatcher->options.mirror};

    return kz_situation_read(&view, application, out_situation);
}

/* Returns true if SUBSCRIPTION has yet to be told that a turn or a place was lost. */
static bool awaits_loss(const struct kz_subscription *subscription)
{
    static const enum kz_notification losses[] = {
        KZ_NOTIFICATION_TURN_MISSED,
        KZ_NOTIFICATION_LAPSED,
        KZ_NOTIFICATION_DECLINED,
        KZ_NOTIFICATION_REVOKED,
        KZ_NOTIFICATION_OWED,
        KZ_NOTIFICATION_TURN_CANCELLED,
        KZ_NOTIFICATION_REFERRAL_CANCELLED,
        KZ_NOTIFICATION_TRANSFER_CANCELLED,
        KZ_NOTIFICATION_TRANSFER_LAPSED,
        KZ_NOTIFICATION_UNDONE,
    };

    for (size_t i = 0; i < sizeof losses / sizeof losses[0]; i++)
        if ((subscription->notified.pending & KZ_NOTIFICATION_BIT(losses[i])) != 0) return true;
    return false;
}

static void enqueue(struct kz_dispatch_job *job, struct kz_subscription *subscription,
                    const struct kz_situation *situation)
{
    enum kz_urgency urgency = subscription->is_confirmed ? KZ_ROUTINE : KZ_CONFIRMATION;

    /* This includes earlier news, because the news of the turn has to wait for it. */
    if (subscription->is_confirmed && situation->exists &&
        kz_application_turn(&situation->application) != 0)
        urgency = KZ_URGENT;
    job->item.is_loss = awaits_loss(subscription);
    kz_dispatch_job_move(&job->dispatcher->due, job);
    kz_outbox_put(kz_dispatch_outbox(job->dispatcher, job->channel, subscription->address),
                  &job->item, urgency);
    if (kz_outbox_holds_back(&job->item, situation->view.now))
        kz_dispatch_job_mark_trying(job, subscription);
}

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
    kz_dispatch_store(dispatcher, subscription);
}

static void warn_unreadable(struct kz_dispatcher *dispatcher, const struct kz_error *error)
{
    uint64_t now_ms = uv_now(dispatcher->options.loop);

    if (now_ms < dispatcher->next_warning_ms) return;
    dispatcher->next_warning_ms = now_ms + KZ_DISPATCH_WARNING_MS;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error->text);
}

struct kz_subscription *kz_dispatch_job_examine(struct kz_dispatch_job *job,
                                                const struct kz_machine *machine, int64_t now,
                                                struct kz_situation *out_situation)
{
    struct kz_dispatcher *dispatcher = job->dispatcher;
    struct kz_subscription *subscription =
        kz_subscription_store_find(dispatcher->options.store, job->subscription);

    if (subscription == NULL) {
        kz_dispatch_job_finish(job, NULL);
        return NULL;
    }
    forget_future(dispatcher, machine, now, subscription);
    if (is_behind(machine, subscription) ||
        !kz_dispatch_read_situation(dispatcher, machine, now, subscription->application,
                                    out_situation)) {
        kz_dispatch_job_move(&dispatcher->waiting, job);
        return NULL;
    }
    struct kz_subscription_check check;
    struct kz_error error;
    enum kz_status status = kz_subscription_check(dispatcher->options.store, subscription,
                                                  out_situation, &check, &error);

    if (status != KZ_OK) warn_unreadable(dispatcher, &error);
    if (check.has_changed) kz_dispatch_store(dispatcher, subscription);
    job->daytime = check.daytime;
    if (check.must_erase) {
        kz_dispatch_job_erase_subscription(job, subscription);
    } else if (check.due == KZ_NOTIFICATION_NONE) {
        kz_dispatch_job_finish(job, subscription);
    } else if (status != KZ_OK) {
        kz_dispatch_job_set_backlog(job, job->daytime == 0);
        kz_dispatch_job_move(&dispatcher->waiting, job);
    } else if (job->daytime != 0) {
        kz_dispatch_job_set_backlog(job, false);
        job->item.failures = 0; /* A failure in the morning raises the alert again. */
        kz_dispatch_job_move(&dispatcher->waiting, job);
    } else {
        kz_dispatch_job_set_backlog(job, true);
        job->report = kz_report_of(check.due, out_situation);
        enqueue(job, subscription, out_situation);
        return subscription;
    }
    return NULL;
}

void kz_dispatch_examine_first(struct kz_dispatch_queue *queue, const struct kz_machine *machine,
                               int64_t now)
{
    const struct kz_dispatch_job *last = TAILQ_LAST(queue, kz_dispatch_queue);
    struct kz_dispatch_job *next = TAILQ_FIRST(queue);
    struct kz_situation situation;

    for (unsigned i = 0; i < KZ_DISPATCH_JOBS_MAX && next != NULL; i++) {
        struct kz_dispatch_job *job = next;
        next = job == last ? NULL : TAILQ_NEXT(job, link);
        (void)kz_dispatch_job_examine(job, machine, now, &situation);
    }
}
