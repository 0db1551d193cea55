/* SPDX-License-Identifier: Apache-2.0 */
/* Compares an application with what its family knows, and finds the notification that is due. */
#include "client/services/notifier/content/due_notification.h"

#include "client/replay/history/classifier.h"
#include "client/replay/history/reassignments.h"
#include "client/replay/history/sections.h"
#include "client/services/notifier/content/transitions.h"
#include "client/services/shared/views/changed_wishes.h"
#include "client/services/shared/views/last_step.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/date.h"

#include <string.h>

#define YEAR_DAYS         365
#define UPGRADE_WINDOW_MS (30 * INT64_C(86400000))

/* The bits of kz_notified_state.conditions. They are stored, so their values never change. */
#define CLOSED_WISHES 0x1FU /* The kindergarten of wish i is closed. */
#define CLOSED_PLACE  0x20U /* The kindergarten of the referral is closed. */
#define NO_LIST       0x40U /* Places go by wishes, and the family has none. */
#define PASSED_OVER   0x80U /* The family was passed over with its present list. */
static_assert(KZ_WISHES_MAX == 5, "CLOSED_WISHES has one bit for each wish");

#define BIT KZ_NOTIFICATION_BIT

/* The events in the order in which they are sent. They precede the conditions, so that a family
 * reads that it lost one place before it reads that it has another. */
static const enum kz_notification events[] = {
    KZ_NOTIFICATION_UNDONE,
    KZ_NOTIFICATION_REASSIGNED,
    KZ_NOTIFICATION_TURN_MISSED,
    KZ_NOTIFICATION_LAPSED,
    KZ_NOTIFICATION_RENEWED,
    KZ_NOTIFICATION_TURN_CANCELLED,
    KZ_NOTIFICATION_REFERRAL_CANCELLED,
    KZ_NOTIFICATION_DECLINED,
    KZ_NOTIFICATION_REVOKED,
    KZ_NOTIFICATION_OWED,
    KZ_NOTIFICATION_RESTING,
    KZ_NOTIFICATION_BACK,
    KZ_NOTIFICATION_CATEGORY,
    KZ_NOTIFICATION_QUEUE,
    KZ_NOTIFICATION_DATE,
    KZ_NOTIFICATION_LIST_CHANGED,
    KZ_NOTIFICATION_PASSED_OVER,
    KZ_NOTIFICATION_IDENTITY,
    KZ_NOTIFICATION_TRANSFER_DECLINED,
    KZ_NOTIFICATION_TRANSFER_CANCELLED,
};

/* The final notifications that say why an enrolled application has ended. The state does not show
 * which one is true, so the latest is noted like an event. */
#define ENDINGS                                                                                   \
    (BIT(KZ_NOTIFICATION_ENROLLED) | BIT(KZ_NOTIFICATION_ATTENDING) | BIT(KZ_NOTIFICATION_LEFT) | \
     BIT(KZ_NOTIFICATION_TRANSFER_COMPLETED) | BIT(KZ_NOTIFICATION_TRANSFER_LAPSED) |             \
     BIT(KZ_NOTIFICATION_TRANSFER_STOPPED))

/* The notifications about sections, whose causes end no turn. */
#define ABOUT_SECTIONS                                                          \
    (BIT(KZ_NOTIFICATION_WISH_LANGUAGE) | BIT(KZ_NOTIFICATION_PLACE_LANGUAGE) | \
     BIT(KZ_NOTIFICATION_REASSIGNED))

/* ---- The situation ---- */

bool kz_application_has_ended(const struct kz_application_view *application)
{
    /* A member of a transfer always has wishes, because it cannot change them (R47). */
    KZ_ASSERT(application->destination == 0 || application->wishes[0] != 0);
    return application->state == KZ_WITHDRAWN ||
           (application->state == KZ_ENROLLED && application->wishes[0] == 0);
}

bool kz_application_may_resume(const struct kz_view *view,
                               const struct kz_application_view *application)
{
    struct kz_reassignment found;

    return application->state == KZ_ENROLLED && kz_application_has_ended(application) &&
           kz_reassignments_find(view->changes, view->machine, application, UINT64_MAX, &found) &&
           view->now - found.leave_time <= KZ_REASSIGNMENT_MS &&
           application->attends == found.destination;
}

bool kz_application_awaits_reason(const struct kz_view *view,
                                  const struct kz_application_view *application)
{
    return kz_application_may_resume(view, application) ||
           kz_classify_may_become_undo(view->changes, (uint32_t)application->number, view->now);
}

bool kz_application_owes_documents(const struct kz_application_view *application)
{
    return application->state == KZ_REFERRED ||
           (application->destination != 0 && !application->confirmed);
}

uint64_t kz_application_turn(const struct kz_application_view *application)
{
    if (application->state == KZ_CALLED) return application->bulletin;
    return application->state == KZ_ENROLLED ? application->transfer : application->referral;
}

static uint32_t kindergarten_of(const struct kz_application_view *application)
{
    if (application->state != KZ_ENROLLED) return application->kindergarten;
    return application->destination != 0 ? application->destination : application->attends;
}

bool kz_situation_read(const struct kz_view *view, uint64_t application,
                       struct kz_situation *out_situation)
{
    const struct kz_machine *machine = view->machine;
    struct kz_situation situation = {
        .view = *view, .application = {.number = application}, .step_index_max = UINT64_MAX};
    const uint32_t *wishes = situation.application.wishes;
    struct kz_kindergarten_fields wish;
    struct kz_reassignment reassignment;

    if (application > kz_machine_applied(machine) ||
        !kz_machine_territory_at(machine, 1, &situation.local.territory, &situation.local.policy))
        return false;
    situation.exists = kz_machine_application(machine, application, &situation.application);
    uint32_t territory = situation.exists ? situation.application.queue.territory
                                          : situation.local.territory.territory;
    if (!kz_local_read(view, territory, &situation.local)) return false;
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (kz_machine_kindergarten(machine, wishes[i], &wish) && !wish.open)
            situation.closed_wishes |= 1U << i;
    (void)kz_machine_kindergarten(machine, kindergarten_of(&situation.application),
                                  &situation.kindergarten);
    situation.is_reassigned = situation.application.attends != 0 &&
                              kz_reassignments_find(view->changes, machine, &situation.application,
                                                    UINT64_MAX, &reassignment) &&
                              reassignment.destination == situation.application.attends;
    *out_situation = situation;
    return true;
}

static uint64_t list_of(const struct kz_application_view *application)
{
    if (application->wishes[0] == 0) return 0;
    return kz_hash64(application->wishes, sizeof application->wishes, 0);
}

/* Returns true from the evening before the last day of the application's turn, unless the family
 * has already done its part. */
static bool is_last_day_near(const struct kz_situation *situation)
{
    const struct kz_local *local = &situation->local;
    int32_t last_day = situation->application.last_day;

    return kz_application_turn(&situation->application) != 0 && !situation->application.confirmed &&
           (local->date == last_day ||
            (local->date + 1 == last_day && local->minutes >= local->policy.evening));
}

static uint16_t years_of(const struct kz_situation *situation)
{
    int32_t minutes = 0;
    int32_t joined = kz_date_at(situation->application.applied_at,
                                situation->local.territory.utc_offset_minutes, &minutes);
    int32_t days = situation->local.date - joined;

    return (uint16_t)(days < 0 ? 0 : days / YEAR_DAYS);
}

/* Returns the conditions that hold, except PASSED_OVER, which the state does not show. */
static uint32_t conditions_of(const struct kz_situation *situation)
{
    bool is_place_closed =
        situation->application.state == KZ_REFERRED && !situation->kindergarten.open;
    bool needs_list =
        situation->local.policy.by_wishes == KZ_SETTING_ON && situation->application.wishes[0] == 0;

    return situation->closed_wishes | (is_place_closed ? CLOSED_PLACE : 0) |
           (needs_list ? NO_LIST : 0);
}

/* ---- What the family knows ---- */

struct kz_notified_state kz_notified_all(const struct kz_situation *situation)
{
    const struct kz_application_view *application = &situation->application;

    return (struct kz_notified_state){
        .index = kz_machine_applied(situation->view.machine),
        .time = kz_machine_time(situation->view.machine),
        .turn = kz_application_turn(application),
        .deadline = application->last_day,
        .last_day = is_last_day_near(situation) ? application->last_day : 0,
        .years = years_of(situation),
        .list = list_of(application),
        .conditions = conditions_of(situation),
    };
}

void kz_notified_upgrade(struct kz_notified_state *notified, const struct kz_situation *situation,
                         int64_t sent_at)
{
    int64_t last = kz_machine_time(situation->view.machine);
    int64_t since = sent_at > last - UPGRADE_WINDOW_MS ? sent_at : last - UPGRADE_WINDOW_MS;

    notified->index = since < last ? 1 : kz_machine_applied(situation->view.machine);
    notified->time = since < last ? since : last;
    notified->deadline = situation->application.last_day;
    notified->list = list_of(&situation->application);
    if (situation->application.state == KZ_RESTING)
        notified->pending |= BIT(KZ_NOTIFICATION_RESTING);
}

bool kz_notified_covers(const struct kz_notified_state *notified, uint64_t index, int64_t time)
{
    return time != notified->time ? time < notified->time : index <= notified->index;
}

/* Returns true if the application of STEP is in no transfer after it, but may have been before. */
static bool ends_transfer(const struct kz_step *step)
{
    enum kz_attendance_event event = kz_step_attendance_event(step);

    return event >= KZ_TRANSFER_COMPLETED || event == KZ_ATTENDANCE_SUPERSEDED;
}

uint64_t kz_notified_add_step(struct kz_notified_state *notified, const struct kz_step *step)
{
    const struct kz_transition_row *row = kz_transition_of_step(step);
    uint64_t overtaken = 0;

    if (row == NULL || kz_notified_covers(notified, step->index, step->time)) return 0;
    if (step->state_before != step->state_after || ends_transfer(step)) {
        /* A new turn is news even if it is for the same bulletin or at the same kindergarten. */
        notified->turn = 0;
        notified->conditions &= ~CLOSED_PLACE;
        overtaken = KZ_NOTIFICATIONS_OF_TURN | BIT(KZ_NOTIFICATION_PLACE_CLOSED);
    }
    if ((BIT(row->notification) & ENDINGS) != 0) {
        notified->pending = (notified->pending & ~ENDINGS) | BIT(row->notification);
        return overtaken;
    }
    for (size_t i = 0; i < sizeof events / sizeof events[0]; i++) {
        if (events[i] != row->notification) continue;
        /* A new category is news even if the same step cancels a turn or a referral. */
        uint64_t added = BIT(row->notification) |
                         (step->type == KZ_RECLASSIFY ? BIT(KZ_NOTIFICATION_CATEGORY) : 0);
        notified->pending |= added;
        return overtaken | added;
    }
    return overtaken;
}

uint64_t kz_notified_add_passed_over(struct kz_notified_state *notified)
{
    if ((notified->conditions & PASSED_OVER) != 0) return 0;
    notified->conditions |= PASSED_OVER;
    notified->pending |= BIT(KZ_NOTIFICATION_PASSED_OVER);
    return BIT(KZ_NOTIFICATION_PASSED_OVER);
}

static void replace_list(struct kz_notified_state *notified, uint64_t list)
{
    notified->list = list;
    notified->conditions &= ~(CLOSED_WISHES | PASSED_OVER);
    notified->pending &= ~BIT(KZ_NOTIFICATION_PASSED_OVER);
}

uint64_t kz_notified_add_own_list(struct kz_notified_state *notified,
                                  const struct kz_application_view *application)
{
    if (notified->list == list_of(application)) return 0;
    replace_list(notified, list_of(application));
    return BIT(KZ_NOTIFICATION_WISH_CLOSED) | BIT(KZ_NOTIFICATION_LIST_NEEDED);
}

static bool is_lapse_or_renewal(const struct kz_step *step, const void *context)
{
    const struct kz_transition_row *row = kz_transition_of_step(step);

    (void)context;
    return step->type == KZ_RENEW || (row != NULL && row->notification == KZ_NOTIFICATION_LAPSED);
}

/* Drops an unsent lapse that was undone, and an unsent renewal that a referral has overtaken. */
static void refresh_lapse(struct kz_notified_state *notified, const struct kz_situation *situation)
{
    const struct kz_application_view *application = &situation->application;

    if ((notified->pending & (BIT(KZ_NOTIFICATION_LAPSED) | BIT(KZ_NOTIFICATION_RENEWED))) == 0)
        return;
    const struct kz_step *last = kz_last_step_find_up_to(
        situation->view.changes, application, situation->step_index_max, is_lapse_or_renewal, NULL);
    bool is_undone = last != NULL && last->type == KZ_RENEW;
    if (is_undone) notified->pending &= ~BIT(KZ_NOTIFICATION_LAPSED);
    if (!is_undone || application->state == KZ_REFERRED)
        notified->pending &= ~BIT(KZ_NOTIFICATION_RENEWED);
}

/* Returns true if KINDERGARTEN became a section, or changed its language, after the entry INDEX. */
static bool has_new_language(const struct kz_view *view, uint32_t kindergarten, uint64_t index)
{
    struct kz_section section;

    return kz_sections_find(view->changes, view->machine, kindergarten, &section) &&
           section.since > index;
}

/* Notes the sections that are newer than NOTIFIED. The entry that makes a section has no step, so
 * it is noted exactly once only because NOTIFIED is moved past it afterwards. */
static void note_languages(struct kz_notified_state *notified, const struct kz_situation *situation)
{
    const struct kz_application_view *application = &situation->application;
    const struct kz_view *view = &situation->view;

    for (unsigned i = 0; i < KZ_WISHES_MAX && application->wishes[i] != 0; i++)
        if (has_new_language(view, application->wishes[i], notified->index))
            notified->pending |= BIT(KZ_NOTIFICATION_WISH_LANGUAGE);
    if (has_new_language(view, situation->kindergarten.kindergarten, notified->index))
        notified->pending |= BIT(KZ_NOTIFICATION_PLACE_LANGUAGE);
    /* The notification of a referral or a transfer that is still to be sent has the language. */
    if (notified->turn == 0 || notified->turn != kz_application_turn(application) ||
        application->queue.kind != KZ_ORDINARY ||
        !has_new_language(view, situation->kindergarten.kindergarten, 0))
        notified->pending &= ~BIT(KZ_NOTIFICATION_PLACE_LANGUAGE);
}

static bool can_change_list(const struct kz_application_view *application)
{
    return kz_application_turn(application) == 0 && application->state != KZ_PAUSED; /* R31, R47 */
}

/* Drops unsent news about the language of a wish if the list was sent after that change. */
static void refresh_wish_language(struct kz_notified_state *notified,
                                  const struct kz_situation *situation)
{
    uint32_t changed[KZ_WISHES_MAX];

    if ((notified->pending & BIT(KZ_NOTIFICATION_WISH_LANGUAGE)) == 0 ||
        !can_change_list(&situation->application))
        return;
    kz_changed_wishes_find(situation->view.changes, situation->view.machine,
                           &situation->application, changed);
    if (changed[0] == 0) notified->pending &= ~BIT(KZ_NOTIFICATION_WISH_LANGUAGE);
}

/* Moves NOTIFIED to the last entry, and drops what is no longer true. */
static void refresh(struct kz_notified_state *notified, const struct kz_situation *situation)
{
    const struct kz_application_view *application = &situation->application;
    uint16_t years = years_of(situation);

    note_languages(notified, situation);
    notified->index = kz_machine_applied(situation->view.machine);
    notified->time = kz_machine_time(situation->view.machine);
    if ((notified->pending & BIT(KZ_NOTIFICATION_LEFT)) != 0)
        notified->pending |= BIT(KZ_NOTIFICATION_REASSIGNED);
    if (!situation->is_reassigned) notified->pending &= ~BIT(KZ_NOTIFICATION_REASSIGNED);
    notified->pending &= ~ENDINGS; /* The application has wishes again, or was reinstated. */
    /* Every entry that ends a turn is an event. Without one, a restore has removed the turn. */
    if (notified->turn != 0 && kz_application_turn(application) == 0 &&
        (notified->pending & ~ABOUT_SECTIONS) == 0)
        notified->pending |= BIT(KZ_NOTIFICATION_UNDONE);
    if (notified->list != list_of(application)) {
        replace_list(notified, list_of(application));
        /* A `decline` shortens the list (R18, R50), and has its own notification. */
        if ((notified->pending &
             (BIT(KZ_NOTIFICATION_DECLINED) | BIT(KZ_NOTIFICATION_TRANSFER_DECLINED))) == 0)
            notified->pending |= BIT(KZ_NOTIFICATION_LIST_CHANGED);
    }
    refresh_lapse(notified, situation);
    refresh_wish_language(notified, situation);
    if (application->state != KZ_RESTING) notified->pending &= ~BIT(KZ_NOTIFICATION_RESTING);
    if (application->state != KZ_WAITING)
        notified->pending &= ~(BIT(KZ_NOTIFICATION_BACK) | BIT(KZ_NOTIFICATION_PASSED_OVER));
    notified->conditions &=
        conditions_of(situation) | (application->state == KZ_WAITING ? PASSED_OVER : 0);
    if (kz_application_turn(application) == 0) notified->turn = 0;
    if (notified->years > years) notified->years = years; /* The date was corrected. */
}

/* ---- What is due ---- */

/* Returns the notification that says why the enrolled APPLICATION has ended. */
static enum kz_notification find_ending(const struct kz_application_view *application,
                                        const struct kz_notified_state *notified)
{
    uint64_t noted = notified->pending & ENDINGS;

    if (noted != 0) return (enum kz_notification)__builtin_ctzll(noted);
    /* A mover gave up its last wish, or the enrolment is older than the record. */
    return application->attends != 0 ? KZ_NOTIFICATION_TRANSFER_STOPPED : KZ_NOTIFICATION_ENROLLED;
}

static enum kz_notification find_final(const struct kz_situation *situation,
                                       const uint8_t code_hash[static KZ_ID_SIZE],
                                       const struct kz_notified_state *notified)
{
    static const uint8_t zeros[KZ_ID_SIZE];
    const struct kz_application_view *application = &situation->application;
    const struct kz_view *view = &situation->view;
    bool is_switched_off = memcmp(code_hash, zeros, sizeof zeros) == 0;
    uint8_t code[KZ_ID_SIZE];

    if (!kz_machine_secret(view->machine, application->number, code)) return KZ_NOTIFICATION_LOST;
    if (!is_switched_off && memcmp(code_hash, code, sizeof code) != 0) {
        /* After a restore, the number can belong to a later application of another family. */
        if (application->applied_at > notified->time) return KZ_NOTIFICATION_LOST;
        return kz_change_index_voiding(view->changes, view->machine, application->number) != NULL
                   ? KZ_NOTIFICATION_CODE_VOIDED
                   : KZ_NOTIFICATION_NEW_CODE;
    }
    if (application->state == KZ_WITHDRAWN) return KZ_NOTIFICATION_WITHDRAWN;
    if (kz_application_has_ended(application)) return find_ending(application, notified);
    return is_switched_off ? KZ_NOTIFICATION_SWITCHED_OFF : KZ_NOTIFICATION_NONE;
}

/* Returns true if the territory's `morning` is due and not applied yet, as just after an outage. */
static bool is_morning_due(const struct kz_situation *situation)
{
    struct kz_entry due[2];
    uint32_t count =
        kz_machine_due_in(situation->view.machine, situation->application.queue.territory,
                          situation->view.now, due, 2);

    return (count > 0 && due[0].type == KZ_MORNING) || (count > 1 && due[1].type == KZ_MORNING);
}

static bool is_pending(const struct kz_notified_state *notified, enum kz_notification notification)
{
    return (notified->pending & BIT(notification)) != 0;
}

static enum kz_notification find_condition(const struct kz_situation *situation,
                                           const struct kz_notified_state *notified)
{
    const struct kz_application_view *application = &situation->application;
    uint32_t unknown = conditions_of(situation) & ~notified->conditions;
    uint64_t turn = kz_application_turn(application);

    if (turn != notified->turn && application->state == KZ_ENROLLED)
        return KZ_NOTIFICATION_TRANSFER;
    if (turn != notified->turn)
        return application->state == KZ_CALLED ? KZ_NOTIFICATION_TURN : KZ_NOTIFICATION_PLACE;
    if (turn != 0 && application->last_day != notified->deadline) return KZ_NOTIFICATION_DEADLINE;
    if ((unknown & CLOSED_PLACE) != 0) return KZ_NOTIFICATION_PLACE_CLOSED;
    if (is_last_day_near(situation) && application->last_day != notified->last_day)
        return KZ_NOTIFICATION_LAST_DAY;
    if (is_pending(notified, KZ_NOTIFICATION_PLACE_LANGUAGE)) return KZ_NOTIFICATION_PLACE_LANGUAGE;
    if (!can_change_list(application)) return KZ_NOTIFICATION_NONE;
    if ((unknown & CLOSED_WISHES) != 0) return KZ_NOTIFICATION_WISH_CLOSED;
    if (is_pending(notified, KZ_NOTIFICATION_WISH_LANGUAGE)) return KZ_NOTIFICATION_WISH_LANGUAGE;
    if (application->state == KZ_ENROLLED) return KZ_NOTIFICATION_NONE;
    if ((unknown & NO_LIST) != 0) return KZ_NOTIFICATION_LIST_NEEDED;
    return years_of(situation) > notified->years ? KZ_NOTIFICATION_YEAR : KZ_NOTIFICATION_NONE;
}

/* Returns true if CONDITION names a last day that today's `morning` may still move (R55). That
 * entry leads to another check. */
static bool is_premature(enum kz_notification condition, const struct kz_situation *situation)
{
    const struct kz_local *local = &situation->local;

    if (condition == KZ_NOTIFICATION_NONE || kz_application_turn(&situation->application) == 0 ||
        local->policy.protect_deadlines != KZ_SETTING_ON)
        return false;
    if (local->minutes < local->policy.morning)
        return situation->application.last_day <= local->date;
    return is_morning_due(situation);
}

enum kz_notification kz_notification_find(const struct kz_situation *situation,
                                          const uint8_t code_hash[static KZ_ID_SIZE],
                                          struct kz_notified_state *notified)
{
    enum kz_notification final = find_final(situation, code_hash, notified);

    if (final != KZ_NOTIFICATION_NONE) return final;
    refresh(notified, situation);
    for (size_t i = 0; i < sizeof events / sizeof events[0]; i++)
        if (is_pending(notified, events[i])) return events[i];
    enum kz_notification condition = find_condition(situation, notified);
    return is_premature(condition, situation) ? KZ_NOTIFICATION_NONE : condition;
}

bool kz_notification_is_final(enum kz_notification notification)
{
    return (BIT(notification) & ENDINGS) != 0 || notification == KZ_NOTIFICATION_WITHDRAWN ||
           notification == KZ_NOTIFICATION_NEW_CODE || notification == KZ_NOTIFICATION_LOST ||
           notification == KZ_NOTIFICATION_SWITCHED_OFF ||
           notification == KZ_NOTIFICATION_CODE_VOIDED;
}

/* ---- What a message tells ---- */

struct kz_report kz_report_of(enum kz_notification notification,
                              const struct kz_situation *situation)
{
    const struct kz_notified_state all = kz_notified_all(situation);
    struct kz_report report = {.notification = notification};

    switch (notification) {
    case KZ_NOTIFICATION_TURN:
    case KZ_NOTIFICATION_PLACE:
    case KZ_NOTIFICATION_TRANSFER:
    case KZ_NOTIFICATION_DEADLINE:
    case KZ_NOTIFICATION_LAST_DAY:
        report.turn = all.turn;
        report.deadline = all.deadline;
        report.last_day = all.last_day;
        break;
    case KZ_NOTIFICATION_YEAR: report.years = all.years; break;
    case KZ_NOTIFICATION_WISH_CLOSED: report.conditions = situation->closed_wishes; break;
    case KZ_NOTIFICATION_PLACE_CLOSED: report.conditions = CLOSED_PLACE; break;
    case KZ_NOTIFICATION_LIST_NEEDED: report.conditions = NO_LIST; break;
    default: break;
    }
    return report;
}

void kz_notified_add_report(struct kz_notified_state *notified, const struct kz_report *report)
{
    notified->pending &= ~BIT(report->notification);
    notified->conditions |= report->conditions;
    if (report->years != 0) notified->years = report->years;
    if (report->turn == 0) return;
    notified->turn = report->turn;
    notified->deadline = report->deadline;
    notified->last_day = report->last_day;
}
