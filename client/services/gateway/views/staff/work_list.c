/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the applications that the ledger alone shows to need attention. The notifier adds the
 * families that it cannot reach. */
#include "client/services/gateway/views/staff/work_list.h"

#include "client/replay/history/change_index.h"
#include "client/replay/history/declines.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#define YEARS (KZ_BIRTH_YEAR_MAX - KZ_BIRTH_YEAR_MIN + 1)
/* The search for the next working day ends after this many days off. */
#define DAYS_OFF_MAX 366
/* An application is listed for this many days after its latest decline. */
#define DECLINE_DAYS 30

/* ---- What the ledger shows ---- */

struct work_selection {
    const struct kz_machine *machine;
    const struct kz_change_index *changes;
    json_t *declining;
    json_t *two_places;
    int32_t today;
    int32_t due_by;
    uint32_t live[YEARS]; /* The number of live applications of each birth year. */
};

static bool is_closed(const struct kz_machine *machine, uint32_t number)
{
    struct kz_kindergarten_fields kindergarten;

    return kz_machine_kindergarten(machine, number, &kindergarten) && !kindergarten.open;
}

static bool has_only_closed_wishes(const struct kz_machine *machine,
                                   const struct kz_application_view *application)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX && application->wishes[i] != 0; i++)
        if (!is_closed(machine, application->wishes[i])) return false;
    return application->wishes[0] != 0;
}

/* Returns why APPLICATION needs attention, or NULL if it does not. */
static const char *reason_of(const struct work_selection *selection,
                             const struct kz_application_view *application)
{
    bool is_due = application->last_day <= selection->due_by;

    if (application->state == KZ_REFERRED) {
        if (is_closed(selection->machine, application->kindergarten)) return "closed_referral";
        return is_due ? "deadline" : NULL;
    }
    if (application->destination != 0) return is_due && !application->confirmed ? "deadline" : NULL;
    return has_only_closed_wishes(selection->machine, application) ? "closed_list" : NULL;
}

static void add_if_declining(const struct work_selection *selection,
                             const struct kz_application_view *application)
{
    const struct kz_step *latest = NULL;
    int32_t minutes = 0;
    uint32_t count = kz_change_index_declines(selection->changes, application->number, &latest);

    if (count < KZ_DECLINES_MIN) return;
    int32_t date = kz_date_at(latest->time, latest->utc_offset_minutes, &minutes);
    if (selection->today > date + DECLINE_DAYS) return;
    json_t *row = json_pack("{sI si sI so}", "application", (json_int_t)application->number,
                            "birth_year", (int)application->queue.birth_year, "count",
                            (json_int_t)count, "date", kz_json_date(date));
    (void)json_array_append_new(selection->declining, row);
}

/* Lists a child that holds a place in both queues (R42), under its correctional application. */
static void add_if_two_places(const struct kz_machine *machine,
                              const struct kz_application_view *special, json_t *rows)
{
    uint32_t territory = special->queue.territory;
    struct kz_application_view live;

    if (special->state != KZ_REFERRED && special->attends == 0) return;
    uint64_t other =
        kz_machine_find_child(machine, territory, KZ_ORDINARY, special->child, KZ_CHILD_DUPLICATE);
    if (!kz_machine_application(machine, other, &live) || live.state != KZ_REFERRED)
        other = kz_machine_find_child(machine, territory, KZ_ORDINARY, special->child,
                                      KZ_CHILD_ATTENDS);
    if (other == 0) return;
    json_t *row = json_pack("{sI sI}", "application", (json_int_t)special->number, "ordinary",
                            (json_int_t)other);
    (void)json_array_append_new(rows, row);
}

static json_t *describe(void *context, const struct kz_application_view *application)
{
    struct work_selection *selection = context;
    const char *reason = reason_of(selection, application);

    if (application->state != KZ_ENROLLED) {
        selection->live[application->queue.birth_year - KZ_BIRTH_YEAR_MIN]++;
        add_if_declining(selection, application);
    }
    if (application->queue.kind == KZ_CORRECTIONAL)
        add_if_two_places(selection->machine, application, selection->two_places);
    return reason == NULL ? NULL : kz_work_row(application, reason);
}

/* Lists the applications after AFTER and up to LAST that need a new code. A child that attends is
 * included, although a page skips it otherwise, because its family needs a code for a transfer. */
static json_t *list_voided(const struct kz_view *view, uint32_t territory, uint64_t after,
                           uint64_t last)
{
    struct kz_application_view application;
    json_t *rows = json_array();

    while ((after = kz_change_index_next_voided(view->changes, view->machine, after, last)) != 0) {
        bool exists = kz_machine_application(view->machine, after, &application);
        KZ_ASSERT(exists);
        bool has_left = application.state == KZ_WITHDRAWN ||
                        (application.state == KZ_ENROLLED && application.attends == 0);
        if (application.queue.territory == territory && !has_left)
            (void)json_array_append_new(rows, kz_work_row(&application, "code_voided"));
    }
    return rows;
}

json_t *kz_view_work_list(const struct kz_view *view, uint32_t territory,
                          const struct kz_page_request *bounds)
{
    struct kz_local local;

    if (!kz_local_read(view, territory, &local)) return NULL;
    struct work_selection selection = {.machine = view->machine,
                                       .changes = view->changes,
                                       .declining = json_array(),
                                       .two_places = json_array(),
                                       .today = local.date,
                                       .due_by = local.date + 1};
    while (selection.due_by < local.date + DAYS_OFF_MAX &&
           !kz_machine_is_working_day(view->machine, territory, selection.due_by))
        selection.due_by++;

    const struct kz_work_page page = {territory, *bounds, describe, &selection};
    json_t *list = kz_work_page_read(view->machine, &page);
    uint64_t next = (uint64_t)json_integer_value(json_object_get(list, "next"));
    uint64_t last = next != 0 ? next : kz_machine_applied(view->machine);
    json_t *years = json_array();
    for (int i = 0; i < YEARS; i++) {
        if (selection.live[i] == 0) continue;
        (void)json_array_append_new(years, json_pack("{si sI}", "birth_year", KZ_BIRTH_YEAR_MIN + i,
                                                     "count", (json_int_t)selection.live[i]));
    }
    (void)json_object_set_new(list, "due_by", kz_json_date(selection.due_by));
    (void)json_object_set_new(list, "live", years);
    (void)json_object_set_new(list, "declining", selection.declining);
    (void)json_object_set_new(list, "two_places", selection.two_places);
    (void)json_object_set_new(list, "voided", list_voided(view, territory, bounds->cursor, last));
    return list;
}

/* ---- Lapses that can be undone ---- */

static json_t *describe_lapse(void *context, const struct kz_application_view *application)
{
    struct kz_lapse_view lapse;
    struct kz_local local;

    if (!kz_view_find_lapse(context, application->number, &lapse) ||
        !kz_local_read(context, application->queue.territory, &local))
        return NULL;
    return json_pack(
        "{sI si ss ss so ss s{sI so so ss}}", "application", (json_int_t)application->number,
        "birth_year", (int)application->queue.birth_year, "kind",
        kz_enum_name(&kz_kind_names, application->queue.kind), "category",
        kz_enum_name(&kz_category_names, application->category), "applied_at",
        kz_json_instant(&local, application->applied_at), "state",
        kz_enum_name(&kz_application_state_names, application->state), "lapse", "kindergarten",
        (json_int_t)lapse.kindergarten, "date", kz_json_date(lapse.date), "last_day",
        kz_json_date(lapse.last_day), "outcome", kz_enum_name(&kz_renewal_names, lapse.outcome));
}

json_t *kz_view_lapses(const struct kz_view *view, uint32_t territory,
                       const struct kz_page_request *bounds)
{
    struct kz_view context = *view;
    const struct kz_work_page page = {territory, *bounds, describe_lapse, &context};

    return kz_work_page_read(view->machine, &page);
}
