/* SPDX-License-Identifier: Apache-2.0 */
/* Serializes an application as JSON: its position, its state and what happens next. */
#include "client/services/gateway/views/views.h"

#include "client/common/json/json_writer.h"
#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/gateway/views/applications/code_tag.h"
#include "client/services/shared/views/ending.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/binary_search.h"
#include "statemachine/record/date.h"

#include <string.h>

/* The maximum number of siblings that are placed in the same kindergarten together with one child
 * (rule R35). */
#define TWINS_MAX 2

/* Returns how many waiting applications of one group are ahead of POSITION in the queue. SET
 * selects the group, which is usually a category. CALLING holds the size of each group. */
static uint32_t count_before(const struct kz_calling *calling, unsigned set, uint32_t position)
{
    return KZ_PARTITION_POINT(i, calling->waiting[set],
                              kz_calling_position(calling, set, i) < position);
}

/* The coming calls and the next opening of the bulletins of one queue. */
struct prospects {
    uint32_t calls_tomorrow; /* One family is called for each newly published place. */
    uint32_t calls_due;
    int64_t next_opening; /* When places in priority next open to everybody, or 0. */
};

static struct prospects find_prospects(const struct kz_machine *machine,
                                       const struct kz_local *local, struct kz_queue_id queue)
{
    struct prospects prospects = {.next_opening = 0};
    struct kz_bulletin_view bulletin;
    uint64_t cursor = 0;

    while (kz_machine_next_bulletin(machine, queue.territory, &cursor, &bulletin)) {
        if (!kz_is_same_queue(bulletin.queue, queue) || bulletin.free_places == 0) continue;
        if (!bulletin.in_priority) {
            prospects.calls_tomorrow += bulletin.free_places;
            continue;
        }
        int64_t opening = kz_local_opening(local, bulletin.last_day);
        prospects.calls_due += bulletin.calls_due;
        if (prospects.next_opening == 0 || opening < prospects.next_opening)
            prospects.next_opening = opening;
    }
    return prospects;
}

/* Returns the catalogue key of the message that explains to the family what happens next. */
static const char *next_message_key(const struct kz_machine *machine, const struct kz_local *local,
                                    const struct kz_application_view *view)
{
    if (view->state != KZ_WAITING) return kz_enum_name(&kz_application_state_names, view->state);
    if (view->owed) return "owed";
    /* If places are assigned by families' preferred kindergartens, a good position does not
     * guarantee an offer tomorrow, so do not announce one. */
    if (local->policy.by_wishes == KZ_SETTING_ON) return "waiting";
    uint32_t calls = find_prospects(machine, local, view->queue).calls_tomorrow;
    return view->position <= calls ? "first_tomorrow" : "waiting";
}

/* Returns true if APPLICATION has a twin that was not withdrawn. */
static bool has_twin(const struct kz_machine *machine,
                     const struct kz_application_view *application)
{
    struct kz_application_view twin = *application;

    for (unsigned i = 0; i < TWINS_MAX && twin.twin != application->number; i++) {
        if (!kz_machine_application(machine, twin.twin, &twin)) break;
        if (twin.state != KZ_WITHDRAWN) return true;
    }
    return false;
}

/* Returns true if a family that took one of the places OPEN would give up nothing but its wait:
 * neither a call that is near, nor a break, its list, or a place together with its twin. */
static bool is_next_step(const struct kz_machine *machine, const struct kz_local *local,
                         const struct kz_application_view *application, struct kz_open_places open,
                         struct prospects prospects)
{
    if (open.count == 0 || application->state != KZ_WAITING) return false;
    if (application->owed ||
        application->position <= prospects.calls_tomorrow + prospects.calls_due)
        return false;
    if (local->policy.by_wishes == KZ_SETTING_ON) return false;
    if (application->wishes[0] != 0 && !open.is_wished) return false;
    return !has_twin(machine, application);
}

/* ---- JSON output. Each put function appends one JSON field and returns the new end ---- */

static char *put_number(char *out, const char *name, uint64_t number)
{
    return kz_put_unsigned(kz_put_key(out, name), number);
}

static char *put_bool(char *out, const char *name, bool value)
{
    return stpcpy(kz_put_key(out, name), value ? "true" : "false");
}

static char *put_string(char *out, const char *name, const char *word)
{
    return kz_put_quoted(kz_put_key(out, name), word);
}

static char *put_null(char *out, const char *name)
{
    return stpcpy(kz_put_key(out, name), "null");
}

/* Writes DATE, or null if it is 0. */
static char *put_date(char *out, const char *name, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];

    if (date == 0) return put_null(out, name);
    kz_date_format(date, text);
    return put_string(out, name, text);
}

static char *put_instant(char *out, const char *name, const struct kz_local *local, int64_t time)
{
    char text[KZ_INSTANT_SIZE];
    return put_string(out, name, kz_instant_write(time, local->territory.utc_offset_minutes, text));
}

/* Begins a nested JSON object called NAME. The opening brace is not written yet. Every field is
 * written with a leading comma, and end_object() later overwrites the first field's comma with the
 * brace. OUT_BRACE receives the address of that comma. */
static char *begin_object(char *out, const char *name, char **out_brace)
{
    return *out_brace = kz_put_key(out, name);
}

static char *end_object(char *out, char *brace)
{
    *brace = '{';
    *out++ = '}';
    return out;
}

static char *put_ahead(char *out, const struct kz_machine *machine,
                       const struct kz_application_view *application)
{
    static const char *const names[KZ_WAITING_SETS] = {
        [KZ_OWED] = "owed",
        [KZ_OUT_OF_TURN] = "out_of_turn",
        [KZ_FIRST_PRIORITY] = "first_priority",
        [KZ_GENERAL] = "general",
    };
    struct kz_calling calling;
    char *brace;

    if (application->state != KZ_WAITING ||
        !kz_machine_calling(machine, application->queue, &calling))
        return put_null(out, "ahead");
    out = begin_object(out, "ahead", &brace);
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++)
        out = put_number(out, names[set], count_before(&calling, set, application->position));
    return end_object(out, brace);
}

static char *put_change(char *out, const struct kz_application_view *application,
                        const struct kz_past_position *past, int32_t today)
{
    char *brace;

    /* The past date can be after today if the territory's UTC offset was lowered since. */
    if (application->position == 0 || past->position == 0 || past->date >= today)
        return put_null(out, "change");
    out = begin_object(out, "change", &brace);
    out = put_number(out, "days", (uint64_t)(today - past->date));
    out = put_number(out, "before", past->position);
    out = put_number(out, "after", application->position);
    out = kz_put_signed(kz_put_key(out, "by"), (int64_t)application->position - past->position);
    return end_object(out, brace);
}

static char *put_proven(char *out, const struct kz_local *local,
                        const struct kz_view_history *history)
{
    char *brace;

    if (history->proven == 0) return put_null(out, "proven");
    out = begin_object(out, "proven", &brace);
    out = put_number(out, "index", history->proven);
    out = put_instant(out, "time", local, history->proven_time);
    return end_object(out, brace);
}

/* Writes `ended_by`, and also `ending` if the department ended the application in an operation. */
static char *put_ending(char *out, const struct kz_view *view,
                        const struct kz_application_view *application, enum kz_audience audience)
{
    bool has_left = application->state == KZ_ENROLLED && application->attends == 0;
    char *brace;

    if (application->state != KZ_WITHDRAWN && !has_left) return out;
    struct kz_ending ending = kz_ending_find(view, application);
    /* Whether an enrolled child still attends is private. */
    bool is_private = has_left && audience < KZ_ITS_FAMILY;
    if (!is_private)
        out = ending.author == KZ_AUTHOR_UNKNOWN
                  ? put_null(out, "ended_by")
                  : put_string(out, "ended_by", kz_enum_name(&kz_author_names, ending.author));
    if (ending.reason == KZ_ENDING_NONE || (is_private && ending.reason == KZ_ENDING_SCHOOL_AGE))
        return out;
    out = begin_object(out, "ending", &brace);
    out = put_string(out, "reason", kz_ending_name(ending.reason));
    if (ending.territory != 0) out = put_number(out, "territory", ending.territory);
    if (ending.has_same_code) out = put_number(out, "application", ending.successor);
    return end_object(out, brace);
}

bool kz_view_has_wishes(const struct kz_view *view)
{
    return kz_machine_rules(view->machine) >= KZ_RULES_WITH_WISHES;
}

bool kz_view_has_attendance(const struct kz_view *view)
{
    return kz_machine_rules(view->machine) >= KZ_RULES_WITH_ATTENDANCE;
}

static char *put_wishes(char *out, const char *name, const uint32_t wishes[static KZ_WISHES_MAX])
{
    out = stpcpy(kz_put_key(out, name), "[");
    for (unsigned i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++) {
        if (i > 0) *out++ = ',';
        out = kz_put_unsigned(out, wishes[i]);
    }
    return stpcpy(out, "]");
}

static char *put_passed_over(char *out, const struct kz_passed_over *passed_over)
{
    char *brace;

    if (passed_over->index == 0) return put_null(out, "passed_over");
    out = begin_object(out, "passed_over", &brace);
    out = put_date(out, "date", passed_over->date);
    out = stpcpy(kz_put_key(out, "kindergartens"), "[");
    for (uint32_t i = 0; i < passed_over->kindergarten_count; i++) {
        if (i > 0) *out++ = ',';
        out = kz_put_unsigned(out, passed_over->kindergartens[i]);
    }
    return end_object(stpcpy(out, "]"), brace);
}

/* Writes the JSON array "twins": the application IDs of the siblings that should get the same
 * kindergarten as APPLICATION (rule R35). The first sibling is the one in APPLICATION's `twin`
 * field, and the second is the one in the first sibling's `twin` field. */
static char *put_twins(char *out, const struct kz_machine *machine,
                       const struct kz_application_view *application)
{
    struct kz_application_view twin = *application;
    bool is_first = true;

    out = stpcpy(kz_put_key(out, "twins"), "[");
    for (unsigned i = 0; i < TWINS_MAX; i++) {
        uint64_t number = twin.twin;
        if (number == 0 || number == application->number) break;
        if (!kz_machine_application(machine, number, &twin)) break;
        if (!kz_is_same_queue(twin.queue, application->queue)) continue;
        if (!is_first) *out++ = ',';
        out = kz_put_unsigned(out, number);
        is_first = false;
    }
    return stpcpy(out, "]");
}

/* Returns the kindergarten that the child is about to attend or attends, or 0 if it has no place.
 */
static uint32_t place_of(const struct kz_application_view *application)
{
    if (application->state == KZ_REFERRED) return application->kindergarten;
    return application->destination != 0 ? application->destination : application->attends;
}

/* A child that was withdrawn or has left may have died, so it is never reported as parted. */
static bool are_parted(const struct kz_application_view *a, const struct kz_application_view *b)
{
    if (a->state == KZ_WITHDRAWN || (a->state == KZ_ENROLLED && a->attends == 0)) return false;
    if (b->state == KZ_WITHDRAWN || (b->state == KZ_ENROLLED && b->attends == 0)) return false;
    if (place_of(a) != place_of(b)) return true;
    return place_of(a) == 0 && !kz_is_same_queue(a->queue, b->queue);
}

/* Writes the JSON array "parted_twins", unless it is empty. Unlike "twins", it includes siblings
 * that a correction has left in another queue. */
static char *put_parted_twins(char *out, const struct kz_machine *machine,
                              const struct kz_application_view *application)
{
    struct kz_application_view twin = *application;
    bool is_first = true;

    for (unsigned i = 0; i < TWINS_MAX; i++) {
        uint64_t number = twin.twin;
        if (number == 0 || number == application->number) break;
        if (!kz_machine_application(machine, number, &twin)) break;
        if (!are_parted(application, &twin)) continue;
        out = is_first ? stpcpy(kz_put_key(out, "parted_twins"), "[") : stpcpy(out, ",");
        out = kz_put_unsigned(out, number);
        is_first = false;
    }
    return is_first ? out : stpcpy(out, "]");
}

/* Writes the application's own part of its transfer. The transfer's number and its other members
 * are never written. */
static char *put_transfer(char *out, const struct kz_machine *machine,
                          const struct kz_application_view *application, enum kz_audience audience)
{
    struct kz_transfer_fields members;
    char *brace;

    if (application->destination == 0) return put_null(out, "transfer");
    out = begin_object(out, "transfer", &brace);
    out = put_number(out, "destination", application->destination);
    out = put_date(out, "last_day", application->last_day);
    out = put_bool(out, "confirmed", application->confirmed);
    out = put_bool(out, "extended", application->extended);
    if (audience == KZ_ITS_CLERK && kz_machine_transfer(machine, application->number, &members))
        out = put_bool(out, "single", members.partner == 0);
    return end_object(out, brace);
}

static char *put_lapse(char *out, const struct kz_view *view, uint64_t number)
{
    struct kz_lapse_view lapse;
    char *brace;

    if (!kz_view_find_lapse(view, number, &lapse)) return put_null(out, "lapse");
    out = begin_object(out, "lapse", &brace);
    out = put_number(out, "kindergarten", lapse.kindergarten);
    out = put_date(out, "date", lapse.date);
    out = put_date(out, "last_day", lapse.last_day);
    out = put_string(out, "outcome", kz_enum_name(&kz_renewal_names, lapse.outcome));
    return end_object(out, brace);
}

/* Writes `open_places`, unless the application may claim none. */
static char *put_open_places(char *out, const struct kz_machine *machine,
                             const struct kz_local *local,
                             const struct kz_application_view *application)
{
    struct kz_open_places open;
    char *brace;

    if (!kz_machine_open_places(machine, application, &open)) return out;
    struct prospects prospects = find_prospects(machine, local, application->queue);
    out = begin_object(out, "open_places", &brace);
    out = put_number(out, "free", open.count);
    out = put_bool(out, "next_step", is_next_step(machine, local, application, open, prospects));
    out = prospects.next_opening == 0
              ? put_null(out, "next_opening")
              : put_instant(out, "next_opening", local, prospects.next_opening);
    return end_object(out, brace);
}

static char *put_family(char *out, const struct kz_view *view, const struct kz_local *local,
                        const struct kz_application_view *application,
                        const struct kz_view_history *history, enum kz_audience audience)
{
    bool is_referred = application->state == KZ_REFERRED;
    char tag[KZ_CODE_TAG_TEXT_SIZE];
    char *brace;

    out = begin_object(out, "family", &brace);
    out = put_number(out, "unused", application->unused);
    if (is_referred) {
        out = put_number(out, "kindergarten", application->kindergarten);
        out = put_number(out, "referral", application->referral);
    } else {
        out = put_null(put_null(out, "kindergarten"), "referral");
    }
    out = put_date(out, "last_day", is_referred ? application->last_day : 0);
    out = put_bool(out, "by_grant", application->by_grant);
    if (history->population != NULL) out = put_string(out, "population", history->population);
    if (audience >= KZ_ITS_FAMILY) out = put_open_places(out, view->machine, local, application);
    if (kz_view_has_wishes(view)) {
        out = put_bool(out, "extended", is_referred && application->extended);
        out = put_twins(out, view->machine, application);
        if (audience >= KZ_ITS_FAMILY) {
            out = put_parted_twins(out, view->machine, application);
            out = put_wishes(out, "wishes", application->wishes);
            if (history->changed_wishes[0] != 0)
                out = put_wishes(out, "changed_wishes", history->changed_wishes);
            out = put_passed_over(out, &history->passed_over);
        }
    }
    if (kz_view_has_attendance(view)) {
        out = application->attends == 0 ? put_null(out, "attends")
                                        : put_number(out, "attends", application->attends);
        out = put_transfer(out, view->machine, application, audience);
        out = put_date(out, "until", application->until);
    }
    if (audience >= KZ_ITS_FAMILY && kz_machine_rules(view->machine) >= KZ_RULES_WITH_RENEWAL) {
        out = put_lapse(out, view, application->number);
        out = put_bool(out, "renewed", kz_machine_was_renewed(view->machine, application->number));
    }
    if (audience == KZ_ITS_CLERK)
        out =
            put_string(out, "code_tag", kz_code_tag_write(view->machine, application->number, tag));
    for (uint8_t kind = 0; audience == KZ_ITS_CLERK && kind < KZ_KIND_END; kind++)
        out = put_number(out, kind == KZ_ORDINARY ? "duplicate_ordinary" : "duplicate_correctional",
                         kz_machine_find_child(view->machine, application->queue.territory, kind,
                                               application->child, KZ_CHILD_DUPLICATE));
    return end_object(out, brace);
}

size_t kz_view_application(const struct kz_view *view, const struct kz_local *local,
                           const struct kz_application_view *application,
                           const struct kz_view_history *history, enum kz_audience audience,
                           char out[static KZ_APPLICATION_TEXT_SIZE])
{
    const struct kz_queue_id *queue = &application->queue;
    bool has_public_day = application->state == KZ_CALLED || application->state == KZ_PAUSED;
    char *next = out;

    next = put_number(next, "application", application->number);
    next = put_number(next, "territory", queue->territory);
    next = put_number(next, "birth_year", queue->birth_year);
    next = put_string(next, "kind", kz_enum_name(&kz_kind_names, queue->kind));
    next = put_string(next, "category", kz_enum_name(&kz_category_names, application->category));
    next = put_instant(next, "applied_at", local, application->applied_at);
    next = put_string(next, "state", kz_enum_name(&kz_application_state_names, application->state));
    next = put_string(next, "sentence", next_message_key(view->machine, local, application));
    next = put_number(next, "position", application->position);
    next = put_bool(next, "owed", application->owed);
    next = put_ahead(next, view->machine, application);
    next = put_change(next, application, &history->past, local->date);
    next = application->bulletin == 0 ? put_null(next, "bulletin")
                                      : put_number(next, "bulletin", application->bulletin);
    next = put_date(next, "last_day", has_public_day ? application->last_day : 0);
    next = put_instant(next, "as_of", local, view->as_of);
    if (view->as_of != view->now) next = put_instant(next, "now", local, view->now);
    next = put_number(next, "index", kz_machine_applied(view->machine));
    next = put_instant(next, "next_evening", local, local->next_evening);
    next = put_instant(next, "next_morning", local, local->next_morning);
    next = put_bool(next, "halted", local->policy.halted == KZ_SETTING_ON);
    next = stpcpy(kz_put_key(next, "late"), kz_local_late(local));
    next = put_proven(next, local, history);
    next = put_ending(next, view, application, audience);
    if (audience != KZ_ANYBODY)
        next = put_family(next, view, local, application, history, audience);
    next = end_object(next, out);
    *next = '\0';
    KZ_ASSERT(next - out < KZ_APPLICATION_TEXT_SIZE);
    return (size_t)(next - out);
}
