/* SPDX-License-Identifier: Apache-2.0 */
/* The explainer. It keeps count of the waiting applications of one queue as the queue changes, and
 * records each change of one application's position together with its cause. */
#include "client/replay/explain/position_change_causes.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

#include <string.h>

struct kz_explainer {
    /* Until this time, a `rest` with the family's code may be part of an import. */
    int64_t importing_until;
    enum kz_operation operation; /* That of the current entry. */
    uint64_t application;
    int64_t applied_at;
    /* The values that determine positions in the application's queue: how many applications wait in
     * each category, the ratio in which the categories take turns, and whose turn is next. */
    struct kz_calling calling;
    /* The number of waiting applications that applied earlier than the one being explained, for
     * each category. The extra element KZ_OWED counts those that are owed an offer and therefore
     * come before all categories. */
    uint32_t ahead[KZ_WAITING_SETS];
    /* The index of the ledger entry with which the application entered its current queue. */
    uint32_t since;
    /* The group in which the application waits. This is normally its category. It is KZ_OWED if the
     * application is owed an offer and comes before all categories, and KZ_NOT_WAITING if it has no
     * position. */
    uint8_t set;
    /* The position of the explained application just before an application was taken out of the
     * queue. A change of queue or date is recorded as two steps: a removal and an insertion. The
     * position is saved at the removal, so that both steps can be reported as one position
     * change. */
    uint32_t position_before;
    uint8_t state_before; /* The application's state before its own removal. */
    uint8_t category;     /* The application's category after its latest step. */
    bool is_later;        /* Whether it last entered a queue with a later date than before. */
    uint32_t twin;        /* The application that the explained one names as its twin, or 0. */
    bool is_confirmed;    /* True if the application was confirmed in its latest transfer. */
    /* The position changes that the current entry has caused so far. */
    struct kz_move moves[KZ_MOVES_MAX];
    uint32_t move_count;
    /* The cause of the newest element of `moves`. The next position change is merged into that
     * element if it has the same cause. The cause is stored as it would be reported to other
     * applications, so it is never a KZ_CAUSE_OWN_… value. */
    enum kz_cause last_cause;
};

bool kz_move_exceeds_count(const struct kz_move *move)
{
    uint32_t distance =
        move->before < move->after ? move->after - move->before : move->before - move->after;
    /* The changes of a bulk operation go in both directions, so its count says nothing here. */
    if (move->cause == KZ_CAUSE_IMPORTED || move->cause == KZ_CAUSE_MOVED_IN) return false;
    return move->cause < KZ_CAUSE_RATIO && distance > move->count;
}

void kz_move_merge_bulk(struct kz_move *move)
{
    bool is_import = move->operation == KZ_OPERATION_IMPORT;
    bool is_moving_in = move->operation == KZ_OPERATION_MOVE && move->cause != KZ_CAUSE_WITHDREW;

    if (!is_import && !is_moving_in) return;
    if (move->cause < KZ_CAUSE_RATIO)
        move->cause = is_import ? KZ_CAUSE_IMPORTED : KZ_CAUSE_MOVED_IN;
    if (move->cause == KZ_CAUSE_OWN_JOINED)
        move->cause = is_import ? KZ_CAUSE_OWN_IMPORTED : KZ_CAUSE_OWN_MOVED_IN;
}

struct kz_explainer *kz_explainer_create(uint64_t application)
{
    struct kz_explainer *explainer = calloc(1, sizeof *explainer);
    if (explainer == NULL) return NULL;
    explainer->application = application;
    explainer->set = KZ_NOT_WAITING;
    return explainer;
}

void kz_explainer_destroy(struct kz_explainer *explainer)
{
    free(explainer);
}

/* The two ways to report the cause of one queue change. `own` is reported to the application that
 * changed ("you withdrew"). `others` is reported to every other application in the queue ("another
 * family withdrew"). */
struct causes {
    enum kz_cause others;
    enum kz_cause own;
};

static struct causes causes_in_morning(const struct kz_step *step)
{
    switch (step->state_before) {
    case KZ_REFERRED: return (struct causes){KZ_CAUSE_LAPSED, KZ_CAUSE_OWN_LAPSED};
    case KZ_PAUSED:
        return (struct causes){KZ_CAUSE_PAUSE_OVER, step->state_after == KZ_RESTING
                                                        ? KZ_CAUSE_OWN_RESTING
                                                        : KZ_CAUSE_OWN_PAUSE_OVER};
    case KZ_RESTING: return (struct causes){KZ_CAUSE_REST_OVER, KZ_CAUSE_OWN_REST_OVER};
    default: return (struct causes){KZ_CAUSE_UNUSED, KZ_CAUSE_OWN_UNUSED};
    }
}

/* Returns the causes for STEP of a `grant` entry, which offers places to the next application in
 * the queue. The application's new state shows what happened to it:
 * - KZ_REFERRED: it was assigned a place in one of its preferred kindergartens.
 * - KZ_WAITING: it moved to the front of the queue, because its twin received the offer.
 * - Any other state: the family was invited to choose a place. */
static struct causes causes_in_grant(const struct kz_step *step)
{
    switch (step->state_after) {
    case KZ_REFERRED: return (struct causes){KZ_CAUSE_PLACED, KZ_CAUSE_OWN_PLACED};
    case KZ_WAITING: return (struct causes){KZ_CAUSE_TWIN, KZ_CAUSE_OWN_TWIN};
    default: return (struct causes){KZ_CAUSE_CALLED, KZ_CAUSE_OWN_CALLED};
    }
}

static enum kz_cause cause_of_renewal(const struct kz_step *step)
{
    if (step->state_after == KZ_REFERRED) return KZ_CAUSE_OWN_RENEWED;
    return step->set_after == KZ_OWED ? KZ_CAUSE_OWN_LAPSE_UNDONE_OWED : KZ_CAUSE_OWN_LAPSE_UNDONE;
}

/* STEP adds a new application to the queue. Returns the reason why the new application is ahead of
 * the one being explained. If both wait in the same category, the new one has an earlier
 * application date. If not, it is ahead because of its category. */
static enum kz_cause cause_of_joining(const struct kz_explainer *explainer,
                                      const struct kz_step *step)
{
    if (step->set_after == explainer->set) return KZ_CAUSE_JOINED_EARLIER;
    return KZ_CAUSE_JOINED_OUT_OF_TURN + (enum kz_cause)step->category;
}

static struct causes causes_of(const struct kz_explainer *explainer, const struct kz_step *step)
{
    static const struct causes by_type[KZ_ENTRY_TYPE_END] = {
        [KZ_POLICY] = {KZ_CAUSE_RATIO, KZ_CAUSE_END},
        [KZ_KINDERGARTEN] = {KZ_CAUSE_OWED, KZ_CAUSE_OWN_OWED},
        [KZ_RECLASSIFY] = {KZ_CAUSE_RECLASSIFIED, KZ_CAUSE_OWN_RECLASSIFIED},
        [KZ_CORRECT] = {KZ_CAUSE_CORRECTED, KZ_CAUSE_OWN_CORRECTED},
        [KZ_WITHDRAW] = {KZ_CAUSE_WITHDREW, KZ_CAUSE_OWN_WITHDREW},
        [KZ_REINSTATE] = {KZ_CAUSE_REINSTATED, KZ_CAUSE_OWN_REINSTATED},
        [KZ_CLAIM] = {KZ_CAUSE_TOOK_OPEN, KZ_CAUSE_OWN_CLAIMED},
        [KZ_DECLINE] = {KZ_CAUSE_DECLINED, KZ_CAUSE_OWN_DECLINED},
        [KZ_READY] = {KZ_CAUSE_READY, KZ_CAUSE_OWN_READY},
        [KZ_RETRACT] = {KZ_CAUSE_OWED, KZ_CAUSE_OWN_OWED},
        [KZ_ENROL] = {KZ_CAUSE_END, KZ_CAUSE_OWN_ENROLLED},
        [KZ_REST] = {KZ_CAUSE_RESTED, KZ_CAUSE_OWN_RESTED},
        [KZ_WISH] = {KZ_CAUSE_READY, KZ_CAUSE_OWN_READY},
        [KZ_REVOKE] = {KZ_CAUSE_REVOKED, KZ_CAUSE_OWN_REVOKED},
        [KZ_REDATE] = {KZ_CAUSE_REDATED, KZ_CAUSE_OWN_REDATED},
        [KZ_ATTEND] = {KZ_CAUSE_ATTENDED, KZ_CAUSE_OWN_ATTENDED},
        [KZ_POSTPONE] = {KZ_CAUSE_RESTED, KZ_CAUSE_OWN_POSTPONED},
    };
    if (step->type == KZ_MORNING) return causes_in_morning(step);
    if (step->type == KZ_GRANT) return causes_in_grant(step);
    if (step->type == KZ_RENEW) return (struct causes){KZ_CAUSE_RENEWED, cause_of_renewal(step)};
    if (step->type == KZ_APPLICATION)
        return (struct causes){cause_of_joining(explainer, step), KZ_CAUSE_OWN_JOINED};
    return by_type[step->type];
}

static uint32_t position_of(const struct kz_explainer *explainer)
{
    if (explainer->set == KZ_NOT_WAITING) return 0;
    return kz_calling_position(&explainer->calling, explainer->set,
                               explainer->ahead[explainer->set]);
}

static void count_step(struct kz_explainer *explainer, const struct kz_step *step)
{
    struct kz_calling *calling = &explainer->calling;
    uint32_t *ahead = explainer->ahead;
    bool is_ahead = step->applied_at != explainer->applied_at
                        ? step->applied_at < explainer->applied_at
                        : step->application < explainer->application;
    if (step->set_before != KZ_NOT_WAITING) {
        KZ_ASSERT(calling->waiting[step->set_before] > ahead[step->set_before] || is_ahead);
        calling->waiting[step->set_before]--;
        ahead[step->set_before] -= is_ahead;
    }
    if (step->set_after != KZ_NOT_WAITING) {
        calling->waiting[step->set_after]++;
        ahead[step->set_after] += is_ahead;
    }
    calling->cycle = step->cycle;
    calling->first_priority = step->first_priority;
    calling->general = step->general;
}

/* Appends the position change MOVE to the explainer's list, or merges it into the last element if
 * both have the same cause.
 *
 * The causes are compared by MERGE_KEY, which is MOVE's cause as it is reported to other
 * applications. A change to the explained application is therefore merged with an adjacent change
 * of the same kind to another application.
 */
static void add(struct kz_explainer *explainer, enum kz_cause merge_key, struct kz_move move)
{
    if (explainer->move_count > 0 && explainer->last_cause == merge_key) {
        explainer->moves[explainer->move_count - 1].after = move.after;
        explainer->moves[explainer->move_count - 1].count += move.count;
        return;
    }
    KZ_ASSERT(explainer->move_count < KZ_MOVES_MAX);
    /* By wishes, a lapse starts a rest even if no call went unanswered (R23). */
    if (move.cause == KZ_CAUSE_OWN_RESTING && move.count == 0) move.cause = KZ_CAUSE_OWN_ON_HOLD;
    move.operation = explainer->operation;
    explainer->last_cause = merge_key;
    explainer->moves[explainer->move_count++] = move;
}

/* When an offer of a place ends, the application may be suspended instead of waiting again: for
 * some days (KZ_PAUSED), or until the family says that it is ready (KZ_RESTING). If STEP had this
 * consequence, adds a separate line for it to the explanation. */
static void add_consequence(struct kz_explainer *explainer, const struct kz_step *step,
                            struct kz_move move)
{
    if (step->state_before != KZ_CALLED && step->state_before != KZ_REFERRED) return;
    if (step->type == KZ_REST || step->type == KZ_POSTPONE) return;
    move.author = KZ_AUTHOR_RULES;
    if (step->state_after == KZ_PAUSED) move.cause = KZ_CAUSE_OWN_PAUSED;
    if (step->state_after == KZ_RESTING) move.cause = KZ_CAUSE_OWN_RESTING;
    if (step->state_after == KZ_PAUSED || step->state_after == KZ_RESTING)
        add(explainer, KZ_CAUSE_END, move);
}

void kz_explainer_enter(struct kz_explainer *explainer, const struct kz_step *entering)
{
    memset(&explainer->calling, 0, sizeof explainer->calling);
    memset(explainer->ahead, 0, sizeof explainer->ahead);
    explainer->since = entering->index;
    explainer->is_later = entering->applied_at > explainer->applied_at;
    explainer->applied_at = entering->applied_at;
    explainer->set = KZ_NOT_WAITING;
}

/* If STEP is a correction that ended the application's call or referral, adds a note (R57). */
static void add_cancellation(struct kz_explainer *explainer, const struct kz_step *step)
{
    if (step->type != KZ_CORRECT && step->type != KZ_RECLASSIFY) return;
    uint8_t before =
        step->state_before == KZ_NOT_HERE ? explainer->state_before : step->state_before;
    if (before == step->state_after) return;

    enum kz_cause cause =
        before == KZ_CALLED ? KZ_CAUSE_OWN_CALL_CANCELLED : KZ_CAUSE_OWN_REFERRAL_CANCELLED;
    add(explainer, cause, (struct kz_move){.cause = cause, .author = step->author});
}

/* An import rests a child with the family's code, directly after it enters the child. The entry's
 * actor is then the portal although no family acted, so such a rest gets no author. */
static enum kz_author take_author(struct kz_explainer *explainer, const struct kz_step *step)
{
    bool is_uncertain = step->type == KZ_REST && step->author == KZ_AUTHOR_FAMILY &&
                        step->time < explainer->importing_until;
    bool is_entered = step->type == KZ_APPLICATION && step->author == KZ_AUTHOR_DEPARTMENT;

    explainer->importing_until = is_entered && step->time < INT64_MAX - KZ_IMPORT_REST_MS
                                     ? step->time + KZ_IMPORT_REST_MS
                                     : 0;
    return is_uncertain ? KZ_AUTHOR_UNKNOWN : step->author;
}

static void add_own_step(struct kz_explainer *explainer, const struct kz_step *step,
                         struct kz_move move)
{
    add_cancellation(explainer, step);
    move.author = take_author(explainer, step);
    if (step->type == KZ_REDATE) move.is_down = explainer->is_later;
    if (step->type == KZ_RECLASSIFY) move.is_down = step->category > explainer->category;
    explainer->category = step->category;
    explainer->set = step->set_after;
    if (step->state_before == KZ_NOT_HERE) move.before = explainer->position_before;
    explainer->position_before = 0;
    move.after = position_of(explainer);
    KZ_ASSERT(move.cause != KZ_CAUSE_END);
    add(explainer, causes_of(explainer, step).others, move);
    add_consequence(explainer, step, move);
}

static enum kz_cause cause_of_note(const struct kz_step *step)
{
    static const enum kz_cause by_event[KZ_ATTENDANCE_EVENT_END] = {
        [KZ_ATTENDANCE_RECORDED] = KZ_CAUSE_OWN_PLACE_RECORDED,
        [KZ_ATTENDANCE_LEFT] = KZ_CAUSE_OWN_LEFT,
        [KZ_ATTENDANCE_SUPERSEDED] = KZ_CAUSE_OWN_ENROLLED_ELSEWHERE,
        [KZ_TRANSFER_BEGAN] = KZ_CAUSE_OWN_TRANSFER_BEGAN,
        [KZ_TRANSFER_CONFIRMED] = KZ_CAUSE_OWN_TRANSFER_CONFIRMED,
        [KZ_TRANSFER_EXTENDED] = KZ_CAUSE_OWN_TRANSFER_EXTENDED,
        [KZ_TRANSFER_LAST_DAY_MOVED] = KZ_CAUSE_OWN_TRANSFER_LAST_DAY_MOVED,
        [KZ_TRANSFER_COMPLETED] = KZ_CAUSE_OWN_TRANSFER_COMPLETED,
        [KZ_TRANSFER_DECLINED] = KZ_CAUSE_OWN_TRANSFER_DECLINED,
        [KZ_TRANSFER_LAPSED] = KZ_CAUSE_OWN_TRANSFER_LAPSED,
        [KZ_TRANSFER_REVOKED] = KZ_CAUSE_OWN_TRANSFER_REVOKED,
        [KZ_TRANSFER_CLOSED] = KZ_CAUSE_OWN_TRANSFER_CLOSED,
        [KZ_TRANSFER_CANCELLED] = KZ_CAUSE_OWN_TRANSFER_CANCELLED,
    };
    enum kz_attendance_event event = kz_step_attendance_event(step);

    if (event == KZ_TRANSFER_LAST_DAY_MOVED && step->type == KZ_MORNING)
        return KZ_CAUSE_OWN_TRANSFER_OUTAGE;
    if (event != KZ_ATTENDANCE_UNCHANGED) return by_event[event];
    switch (step->type) {
    case KZ_EXTEND: return KZ_CAUSE_OWN_EXTENDED;
    case KZ_CALENDAR:
    case KZ_LOCAL_CALENDAR: return KZ_CAUSE_OWN_LAST_DAY_MOVED;
    case KZ_MORNING: return KZ_CAUSE_OWN_OUTAGE;
    case KZ_POSTPONE: return KZ_CAUSE_OWN_START_DATE_SET;
    case KZ_IDENTIFY: return KZ_CAUSE_OWN_IDENTIFIED;
    case KZ_TWIN: return step->detail != 0 ? KZ_CAUSE_OWN_JOINED_TWIN : KZ_CAUSE_OWN_PARTED_TWIN;
    case KZ_WISH: return step->detail != 0 ? KZ_CAUSE_OWN_WISHED : KZ_CAUSE_OWN_WISHES_REMOVED;
    default:
        KZ_ASSERT(step->type == KZ_SECRET);
        return step->author == KZ_AUTHOR_RESTORE ? KZ_CAUSE_OWN_CODE_VOIDED : KZ_CAUSE_OWN_NEW_CODE;
    }
}

/* Adds the move for a detail of the explained application that STEP changed. */
static void add_note(struct kz_explainer *explainer, const struct kz_step *step)
{
    uint32_t position = position_of(explainer);

    if (step->type == KZ_TWIN) {
        if (step->detail == explainer->twin) return;
        explainer->twin = step->detail;
    }
    enum kz_cause cause = cause_of_note(step);
    struct kz_move move = {.cause = KZ_CAUSE_OWN_TRANSFER_CONFIRMED,
                           .author = step->author,
                           .before = position,
                           .after = position};
    /* The entry that confirms the last member also completes the transfer, in the same step. */
    if (cause == KZ_CAUSE_OWN_TRANSFER_COMPLETED && !explainer->is_confirmed)
        add(explainer, move.cause, move);
    if (cause == KZ_CAUSE_OWN_TRANSFER_BEGAN) explainer->is_confirmed = false;
    if (cause == KZ_CAUSE_OWN_TRANSFER_CONFIRMED) explainer->is_confirmed = true;
    /* The author of this entry acted for another member, about whom the family learns nothing. */
    if (cause == KZ_CAUSE_OWN_TRANSFER_CANCELLED) move.author = KZ_AUTHOR_UNKNOWN;
    move.cause = cause;
    add(explainer, cause, move);
}

bool kz_explainer_take(struct kz_explainer *explainer, const struct kz_step *step)
{
    bool leaves = step->state_after == KZ_NOT_HERE && step->application != 0;
    /* The application may have left this queue once and entered it again later. Only the steps
     * since it last entered, at the ledger index `since`, count as its own. Its earlier steps are
     * treated as those of another application. */
    bool is_own = step->application == explainer->application &&
                  (step->index > explainer->since || (step->index == explainer->since && !leaves));
    bool is_note = kz_step_is_note(step);
    explainer->operation = step->operation;
    /* A `wish` that also ends a rest has two moves. */
    if (is_own && (is_note || step->type == KZ_WISH)) add_note(explainer, step);
    if (is_note) return false;
    /* The application is not waiting, so it has no position that the step could change. */
    if (!is_own && explainer->set == KZ_NOT_WAITING) {
        count_step(explainer, step);
        return false;
    }
    if (leaves && (is_own || step->type == KZ_REDATE)) {
        explainer->position_before = position_of(explainer);
        if (is_own) explainer->state_before = step->state_before;
        if (!is_own) count_step(explainer, step);
        return is_own;
    }
    struct causes causes = causes_of(explainer, step);
    struct kz_move move = {
        .cause = is_own ? causes.own : causes.others,
        .before = position_of(explainer),
        .count = is_own ? step->unused : 1,
        .category = step->category,
        .old_first_priority = explainer->calling.first_priority,
        .old_general = explainer->calling.general,
        .first_priority = step->first_priority,
        .general = step->general,
    };
    count_step(explainer, step);
    if (is_own) {
        add_own_step(explainer, step, move);
        return false;
    }
    if (step->type == KZ_REDATE) move.before = explainer->position_before;
    move.after = position_of(explainer);
    KZ_ASSERT(move.before == move.after || move.cause != KZ_CAUSE_END);
    if (move.before != move.after) add(explainer, causes.others, move);
    return false;
}

uint32_t kz_explainer_moves(struct kz_explainer *explainer, const struct kz_move **out_moves)
{
    uint32_t count = explainer->move_count;
    *out_moves = explainer->moves;
    explainer->move_count = 0;
    explainer->last_cause = KZ_CAUSE_END;
    return count;
}
