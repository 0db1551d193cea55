/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a subscription with the situation of its application. */
#include "client/services/notifier/subscription_check.h"

#include "client/services/notifier/content/cause.h"
#include "client/services/notifier/store/decisions.h"
#include "client/services/shared/views/ending.h"

#define HOUR_MS INT64_C(3600000)
#define DAY_MS  (24 * HOUR_MS)
/* The time after which an unconfirmed subscription is erased. */
#define UNCONFIRMED_MS (7 * DAY_MS)
/* The time after which an address is erased even if its final notification was not accepted. */
#define ENDED_MS (30 * DAY_MS)
/* The interval at which a subscription is checked while its application may resume. */
#define RESUMPTION_POLL_MS 2000
/* Daytime, in minutes after the territory's midnight. */
#define DAYTIME_BEGIN (7 * 60)
#define DAYTIME_END   (22 * 60)
#define NIGHT_MS      (9 * HOUR_MS)

/* Returns true if the record of an address changed in more than the entry that it covers. That
 * entry alone is not worth a write, because the steps after an earlier one are found again. */
static bool has_changed(const struct kz_notified_state *a, const struct kz_notified_state *b)
{
    return a->pending != b->pending || a->turn != b->turn || a->years != b->years ||
           a->list != b->list || a->conditions != b->conditions;
}

/* Returns the notification that is due for SUBSCRIPTION, and updates its record. */
static enum kz_notification find_due(struct kz_subscription *subscription,
                                     const struct kz_situation *situation, int64_t now,
                                     bool *out_has_changed)
{
    const struct kz_subscription before = *subscription;
    enum kz_notification due =
        kz_notification_find(situation, subscription->code_hash, &subscription->notified);

    if (!kz_notification_is_final(due)) {
        subscription->ended_at = 0;
    } else if (subscription->ended_at == 0) {
        subscription->ended_at = now;
    }
    if (subscription->requested_at == 0) /* Version 1 of the store did not record it. */
        subscription->requested_at = subscription->sent_at == 0 ? now : subscription->sent_at;
    if (!subscription->is_confirmed) {
        bool is_asked =
            subscription->outcome == KZ_OUTCOME_SENT || subscription->outcome == KZ_OUTCOME_FAILED;
        due = is_asked ? KZ_NOTIFICATION_NONE : KZ_NOTIFICATION_CONFIRM;
    }
    if (due == KZ_NOTIFICATION_NONE && subscription->outcome == KZ_OUTCOME_TRYING) {
        subscription->outcome = KZ_OUTCOME_NONE; /* The notification is no longer true. */
        subscription->notification = KZ_NOTIFICATION_NONE;
    }
    *out_has_changed = has_changed(&before.notified, &subscription->notified) ||
                       before.ended_at != subscription->ended_at ||
                       before.outcome != subscription->outcome ||
                       before.requested_at != subscription->requested_at;
    return due;
}

static bool has_expired(const struct kz_subscription *subscription, int64_t now)
{
    if (subscription->is_confirmed)
        return subscription->ended_at != 0 && now - subscription->ended_at >= ENDED_MS;
    return subscription->ended_at != 0 || now - subscription->requested_at >= UNCONFIRMED_MS;
}

/* Returns the time at which daytime begins, or 0 if it is daytime. */
static int64_t next_daytime(const struct kz_local *local)
{
    if (local->minutes >= DAYTIME_BEGIN && local->minutes < DAYTIME_END) return 0;
    return kz_local_time(local, local->date + (local->minutes >= DAYTIME_END), DAYTIME_BEGIN);
}

/* Adds the cause of DUE to SITUATION, and finds out whether staff ended the application quietly, or
 * a transfer since SUBSCRIPTION was added. */
static enum kz_status read_cause(struct kz_subscription_store *store,
                                 const struct kz_subscription *subscription,
                                 enum kz_notification due, struct kz_situation *situation,
                                 bool *out_is_quiet, struct kz_error *error)
{
    const struct kz_application_view *application = &situation->application;
    const struct kz_step *ending = NULL;
    struct kz_decisions decisions;

    *out_is_quiet = false;
    if (due == KZ_NOTIFICATION_NONE || due == KZ_NOTIFICATION_LOST || !situation->exists)
        return KZ_OK;
    enum kz_status status =
        kz_decisions_read(kz_subscription_store_database(store), &situation->view,
                          application->number, &decisions, error);
    if (status != KZ_OK) return status;
    situation->cause =
        kz_cause_find(situation->view.changes, application, situation->step_index_max, due);
    if (decisions.count > 0) ending = kz_ending_step(&situation->view, application);
    for (size_t i = 0; i < decisions.count; i++) {
        const struct kz_decision *decision = &decisions.items[i];
        if (situation->cause != NULL && situation->cause->index == decision->index)
            situation->has_reason = true;
        bool applies = decision->type == KZ_DECLINE
                           ? subscription->requested_at <= decision->stored_at
                           : ending != NULL && ending->index == decision->index;
        *out_is_quiet |= applies && decision->is_quiet;
    }
    return KZ_OK;
}

enum kz_status kz_subscription_check(struct kz_subscription_store *store,
                                     struct kz_subscription *subscription,
                                     struct kz_situation *situation,
                                     struct kz_subscription_check *out_check,
                                     struct kz_error *error)
{
    int64_t now = situation->view.now;
    if (subscription->last_step_index != 0)
        situation->step_index_max = subscription->last_step_index;
    enum kz_notification due = find_due(subscription, situation, now, &out_check->has_changed);
    bool is_just_requested =
        due == KZ_NOTIFICATION_CONFIRM && now - subscription->requested_at < HOUR_MS;
    bool is_quiet = false;
    enum kz_status status = read_cause(store, subscription, due, situation, &is_quiet, error);

    out_check->due = due;
    out_check->daytime = is_just_requested ? 0 : next_daytime(&situation->local);
    if (out_check->daytime == 0 &&
        (due == KZ_NOTIFICATION_LEFT || due == KZ_NOTIFICATION_WITHDRAWN) &&
        kz_application_awaits_reason(&situation->view, &situation->application))
        out_check->daytime = now + RESUMPTION_POLL_MS;
    out_check->must_erase = is_quiet || has_expired(subscription, now);
    return status;
}

bool kz_is_before_daytime(int64_t now, int64_t daytime)
{
    /* A wait longer than one night means that a node's clock was ahead and has been set back. */
    return daytime > now && daytime - now <= NIGHT_MS;
}
