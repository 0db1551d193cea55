/* SPDX-License-Identifier: Apache-2.0 */
/* Compares two applications by the rules of calling (R5 to R7, R25b, R25c). For each difference, it
 * searches backwards for the entry that set the value, whatever that entry's type. */
#include "client/replay/report/passing/passing_reasons.h"

#include "statemachine/base/assert.h"

#include <string.h>

struct inquiry {
    const struct kz_pair_event *events;
    size_t count; /* The number of events up to the moment in question. */
    int winner;   /* The indexes in the pair. */
    int loser;
    const struct kz_application_view *views; /* Both applications at that moment. */
    uint32_t kindergarten;                   /* That of the winner's place, or 0. */
    struct kz_passing_reasons reasons;
};

enum aspect {
    STATE,
    QUEUE,
    CATEGORY,
    DATE,
    OWED,
    WISHES,
    /* The remaining aspects match only a change in one direction. */
    CALL_LOST,
    CHANCE_LOST, /* It lost a call or a place, or stopped waiting without getting one. */
    OWED_LOST,
};

static bool wishes_for(const struct kz_application_view *view, uint32_t kindergarten)
{
    for (int i = 0; i < KZ_WISHES_MAX; i++)
        if (kindergarten != 0 && view->wishes[i] == kindergarten) return true;
    return false;
}

/* If the place is known, a new list counts only if it changed the claim to that place. */
static bool changes_wishes(const struct kz_application_view *before,
                           const struct kz_application_view *after, uint32_t kindergarten)
{
    if (kindergarten == 0) return memcmp(before->wishes, after->wishes, sizeof after->wishes) != 0;
    return wishes_for(before, kindergarten) != wishes_for(after, kindergarten) ||
           (before->wishes[0] == 0) != (after->wishes[0] == 0);
}

static bool changes(const struct inquiry *inquiry, const struct kz_pair_event *event, int side,
                    enum aspect aspect)
{
    const struct kz_application_view *before = &event->before[side];
    const struct kz_application_view *after = &event->after[side];
    bool holds_nothing = kz_pair_history_holding(after) == KZ_HOLDS_NOTHING;
    bool is_call_lost = holds_nothing && kz_pair_history_holding(before) != KZ_HOLDS_NOTHING;
    if (after->number == 0) return false;
    /* An `application` entry is a cause only if it gave a privilege or a date of its own. */
    if (before->number == 0)
        return (aspect == CATEGORY && after->category != KZ_GENERAL) ||
               (aspect == DATE && after->applied_at != event->action.time);

    switch (aspect) {
    case STATE: return before->state != after->state;
    case QUEUE: return !kz_pair_history_is_one_queue(before, after);
    case CATEGORY: return before->category != after->category;
    case DATE: return before->applied_at != after->applied_at;
    case OWED: return before->owed != after->owed;
    case WISHES: return changes_wishes(before, after, inquiry->kindergarten);
    case CALL_LOST: return is_call_lost;
    case CHANCE_LOST:
        return is_call_lost || (holds_nothing && before->position != 0 && after->position == 0);
    case OWED_LOST: return before->owed && !after->owed && holds_nothing;
    }
    return false;
}

/* The functions named last_… return the latest matching event, or NULL. */
static const struct kz_pair_event *last_change(const struct inquiry *inquiry, int side,
                                               enum aspect aspect)
{
    for (size_t i = inquiry->count; i-- > 0;)
        if (changes(inquiry, &inquiry->events[i], side, aspect)) return &inquiry->events[i];
    return NULL;
}

static const struct kz_pair_event *last_entry(const struct inquiry *inquiry, size_t count,
                                              enum kz_entry_type type, uint64_t application)
{
    for (size_t i = count; i-- > 0;) {
        const struct kz_action *action = &inquiry->events[i].action;
        if (action->type == type && action->application == application) return &inquiry->events[i];
    }
    return NULL;
}

enum town_change { RATIO, BY_WISHES, OPENING };

static bool changes_town(const struct inquiry *inquiry, const struct kz_action *action,
                         enum town_change what)
{
    const union kz_value_change *change = &action->change;
    if (what == OPENING)
        return action->type == KZ_KINDERGARTEN && action->kindergarten == inquiry->kindergarten &&
               !change->kindergarten.is_open[0] && change->kindergarten.is_open[1];
    if (action->type != KZ_POLICY) return false;
    if (what == RATIO) return kz_policy_values_change_ratio(change->policy);
    return change->policy[0].values[KZ_POLICY_VALUE_BY_WISHES] !=
           change->policy[1].values[KZ_POLICY_VALUE_BY_WISHES];
}

/* Changes from before the loser applied are ignored, because they took nothing from it. */
static const struct kz_pair_event *last_town_change(const struct inquiry *inquiry,
                                                    enum town_change what)
{
    for (size_t i = inquiry->count; i-- > 0 && inquiry->events[i].after[inquiry->loser].number;)
        if (changes_town(inquiry, &inquiry->events[i].action, what)) return &inquiry->events[i];
    return NULL;
}

static void add_reason(struct inquiry *inquiry, const char *key)
{
    KZ_ASSERT(inquiry->reasons.count < KZ_PASSING_REASONS_MAX);
    inquiry->reasons.list[inquiry->reasons.count++].key = key;
}

/* Adds CAUSE to the latest reason, unless it is NULL. */
static void add_cause(struct inquiry *inquiry, const struct kz_pair_event *cause)
{
    struct kz_passing_reason *reason = &inquiry->reasons.list[inquiry->reasons.count - 1];
    if (cause == NULL) return;
    KZ_ASSERT(reason->cause_count < KZ_PASSING_CAUSES_MAX);
    uint32_t i = reason->cause_count++;
    for (; i > 0 && reason->causes[i - 1] > cause; i--)
        reason->causes[i] = reason->causes[i - 1];
    reason->causes[i] = cause;
}

static void add_if_caused(struct inquiry *inquiry, const char *key,
                          const struct kz_pair_event *cause)
{
    if (cause == NULL) return;
    add_reason(inquiry, key);
    add_cause(inquiry, cause);
}

static void add_changes_of_both(struct inquiry *inquiry, enum aspect aspect)
{
    add_cause(inquiry, last_change(inquiry, 0, aspect));
    add_cause(inquiry, last_change(inquiry, 1, aspect));
}

/* ---- The order of the queue ---- */

static void explain_owed(struct inquiry *inquiry)
{
    const struct kz_pair_event *owed = last_change(inquiry, inquiry->winner, OWED);
    KZ_ASSERT(owed != NULL);
    if (owed->action.type != KZ_GRANT) {
        add_if_caused(inquiry, owed->action.type == KZ_RENEW ? "owed_renewed" : "owed", owed);
        return;
    }
    /* The called child names the winner, or names a third child that does (R35). */
    size_t count = (size_t)(owed - inquiry->events);
    const struct kz_pair_event *link =
        last_entry(inquiry, count, KZ_TWIN, owed->action.application);
    KZ_ASSERT(link != NULL);
    add_if_caused(inquiry, "twin", link);
    if (link->action.twin != inquiry->views[inquiry->winner].number)
        add_cause(inquiry, last_entry(inquiry, count, KZ_TWIN, link->action.twin));
}

static unsigned set_of(const struct kz_application_view *view)
{
    return kz_calling_set(view->owed, view->category);
}

/* Adds the reason why the order of R6 favours the winner, if it does. A loser without a position is
 * compared by its category and date. */
static void explain_rank(struct inquiry *inquiry)
{
    const struct kz_application_view *winner = &inquiry->views[inquiry->winner];
    const struct kz_application_view *loser = &inquiry->views[inquiry->loser];
    bool is_earlier = winner->applied_at != loser->applied_at
                          ? winner->applied_at < loser->applied_at
                          : winner->number < loser->number;
    if (winner->position == 0) return;

    if (set_of(winner) == set_of(loser)) {
        if (!is_earlier) return;
        if (winner->owed) explain_owed(inquiry);
        add_reason(inquiry, "earlier");
        add_changes_of_both(inquiry, DATE);
        add_changes_of_both(inquiry, CATEGORY);
    } else if (kz_calling_rival(set_of(winner)) == set_of(loser)) {
        add_reason(inquiry, "turns");
        add_changes_of_both(inquiry, CATEGORY);
        add_cause(inquiry, last_town_change(inquiry, RATIO));
        add_if_caused(inquiry, "winner_dated", last_change(inquiry, inquiry->winner, DATE));
        add_if_caused(inquiry, "loser_dated", last_change(inquiry, inquiry->loser, DATE));
    } else if (!kz_calling_precedes(0, 1, set_of(winner), set_of(loser))) {
        return;
    } else if (winner->owed) {
        explain_owed(inquiry);
    } else {
        add_reason(inquiry, "out_of_turn");
        add_changes_of_both(inquiry, CATEGORY);
    }
}

/* Adds the entries without which the winner's child would not have been in this queue. */
static void explain_presence(struct inquiry *inquiry)
{
    uint64_t number = inquiry->views[inquiry->winner].number;
    add_if_caused(inquiry, "corrected", last_change(inquiry, inquiry->winner, QUEUE));
    add_if_caused(inquiry, "reinstated", last_entry(inquiry, inquiry->count, KZ_REINSTATE, number));
    add_if_caused(inquiry, "identified", last_entry(inquiry, inquiry->count, KZ_IDENTIFY, number));

    const struct kz_pair_event *renewal = last_entry(inquiry, inquiry->count, KZ_RENEW, number);
    if (renewal != last_change(inquiry, inquiry->winner, OWED))
        add_if_caused(inquiry, "renewed", renewal);
}

struct kz_passing_reasons kz_passing_reasons_of_order(const struct kz_pair_history *history,
                                                      const struct kz_pair_event *event, int ahead)
{
    struct inquiry inquiry = {.events = history->events,
                              .count = (size_t)(event - history->events) + 1,
                              .winner = ahead,
                              .loser = 1 - ahead,
                              .views = event->after};
    explain_rank(&inquiry);
    return inquiry.reasons;
}

/* ---- A call or a place ---- */

static void explain_absence(struct inquiry *inquiry)
{
    const struct kz_application_view *loser = &inquiry->views[inquiry->loser];
    const struct kz_pair_event *cause = last_change(inquiry, inquiry->loser, STATE);
    add_if_caused(inquiry, loser->state == KZ_CALLED ? "undecided" : "absent", cause);
    const struct kz_pair_event *latest =
        last_entry(inquiry, inquiry->count, KZ_POSTPONE, loser->number);
    if (loser->until != 0 && latest != cause) add_cause(inquiry, latest);
    const struct kz_pair_event *loss = last_change(inquiry, inquiry->loser, CALL_LOST);
    if (loss != cause) add_if_caused(inquiry, "lost", loss);
}

/* Returns true if the waiting loser was no candidate for the grant of EVENT, because of its wishes.
 * A call names no place, so then only a loser that was ahead is known to have been skipped. */
static bool is_skipped(const struct inquiry *inquiry, const struct kz_pair_event *event)
{
    const struct kz_application_view *winner = &inquiry->views[inquiry->winner];
    const struct kz_application_view *loser = &inquiry->views[inquiry->loser];
    if (!event->is_by_wishes) return false;
    if (event->lead == KZ_LEAD_CALLED)
        return loser->wishes[0] != 0 && loser->position < winner->position &&
               kz_calling_rival(set_of(loser)) != set_of(winner);
    if (loser->wishes[0] == 0) return !event->after[inquiry->winner].by_grant;
    return !wishes_for(loser, inquiry->kindergarten);
}

static void explain_waiting(struct inquiry *inquiry, const struct kz_pair_event *event,
                            bool is_open_place)
{
    if (is_skipped(inquiry, event)) {
        add_reason(inquiry, "not_wished");
        add_changes_of_both(inquiry, WISHES);
        add_cause(inquiry, last_town_change(inquiry, OPENING));
        add_cause(inquiry, last_town_change(inquiry, BY_WISHES));
    } else if (event->is_by_wishes && event->lead == KZ_LEAD_CALLED &&
               inquiry->views[inquiry->loser].wishes[0] != 0) {
        add_if_caused(inquiry, "limited", last_change(inquiry, inquiry->loser, WISHES));
    }
    /* A place becomes open if nobody could be called for it, so an earlier absence matters too. */
    add_if_caused(inquiry, "lost",
                  last_change(inquiry, inquiry->loser, is_open_place ? CHANCE_LOST : CALL_LOST));
    if (!inquiry->views[inquiry->loser].owed)
        add_if_caused(inquiry, "owed_lost", last_change(inquiry, inquiry->loser, OWED_LOST));
}

struct kz_passing_reasons kz_passing_reasons_of_lead(const struct kz_pair_history *history,
                                                     const struct kz_pair_event *event)
{
    const struct kz_application_view *served = &event->after[KZ_PAIR_PASSING];
    struct inquiry inquiry = {.events = history->events,
                              .count = (size_t)(event - history->events),
                              .winner = KZ_PAIR_PASSING,
                              .loser = KZ_PAIR_PASSED,
                              .views = event->before,
                              .kindergarten = served->kindergarten};
    KZ_ASSERT(event->lead != KZ_LEAD_UNCHANGED);
    if (event->lead == KZ_LEAD_KEPT || event->lead == KZ_LEAD_SWAPPED ||
        (event->action.type != KZ_GRANT && event->action.type != KZ_CLAIM))
        return inquiry.reasons;
    if (!kz_pair_history_is_one_queue(&inquiry.views[0], &inquiry.views[1])) {
        add_reason(&inquiry, "other_queue");
        add_changes_of_both(&inquiry, QUEUE);
        const struct kz_pair_event *loss = last_change(&inquiry, inquiry.loser, CALL_LOST);
        if (loss != last_change(&inquiry, inquiry.loser, QUEUE))
            add_if_caused(&inquiry, "lost", loss);
        return inquiry.reasons;
    }

    bool is_open_place = event->lead == KZ_LEAD_PLACED && !served->by_grant;
    if (inquiry.views[inquiry.loser].state == KZ_WAITING)
        explain_waiting(&inquiry, event, is_open_place);
    else
        explain_absence(&inquiry);
    if (event->action.type == KZ_GRANT)
        explain_rank(&inquiry);
    else if (is_open_place)
        add_reason(&inquiry, "open_place");
    explain_presence(&inquiry);
    return inquiry.reasons;
}
