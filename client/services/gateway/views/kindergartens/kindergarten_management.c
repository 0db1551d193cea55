/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for editing a territory's kindergartens, and for previewing changes to one. */
#include "client/services/gateway/views/kindergartens/kindergarten_management.h"

#include "client/replay/history/sections.h"
#include "client/services/shared/details/directory.h"
#include "client/services/shared/views/last_step.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/kindergarten_request.h"

/* ---- The list ---- */

/* Returns true if no kindergarten has NUMBER, and no entry has the id that would create it. */
static bool is_unused(const struct kz_view *view, uint32_t number)
{
    struct kz_kindergarten_fields kindergarten;
    uint8_t request[KZ_ID_SIZE];
    uint64_t index;
    enum kz_result result;

    kz_kindergarten_request_make(number, request);
    return number != 0 && !kz_machine_kindergarten(view->machine, number, &kindergarten) &&
           !kz_machine_request(view->machine, request, view->now, &index, &result);
}

static json_t *stored_kindergarten(const struct kz_view *view,
                                   const struct kz_kindergarten_fields *fields)
{
    json_t *item = kz_directory_read_stored(view->directory, view->machine, view->changes,
                                            fields->territory, fields->kindergarten);

    (void)json_object_set_new(item, "name", json_stringn(fields->name.bytes, fields->name.size));
    (void)json_object_set_new(item, "open", json_boolean(fields->open));
    return item;
}

json_t *kz_view_stored_kindergartens(const struct kz_view *view, uint32_t territory)
{
    struct kz_kindergarten_fields fields;
    struct kz_local local;
    uint32_t highest = 0;

    if (!kz_local_read(view, territory, &local)) return NULL;
    json_t *list = json_array();
    for (uint32_t ordinal = 1; kz_machine_kindergarten_at(view->machine, ordinal, &fields);
         ordinal++) {
        if (fields.kindergarten > highest) highest = fields.kindergarten;
        if (fields.territory == territory)
            (void)json_array_append_new(list, stored_kindergarten(view, &fields));
    }
    uint32_t next = highest + 1; /* The numbers wrap around. */
    while (!is_unused(view, next))
        next++;
    return json_pack("{sI sI sI sb so}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "territory", (json_int_t)territory, "next_number", (json_int_t)next,
                     "has_details", (int)kz_view_has_attendance(view), "kindergartens", list);
}

/* ---- Closing ---- */

struct closing {
    const struct kz_machine *machine;
    json_t *numbers; /* A set whose keys are the bytes of the numbers that are closed. */
    json_t *closure; /* The response. */
    /* The applications that are linked to the closed numbers, once for each of those. */
    uint64_t *linked;
    uint32_t linked_count;
    uint32_t linked_capacity;
};

static void add_linked(void *context, uint64_t number)
{
    struct closing *closing = context;

    closing->linked = kz_alloc_reserve(closing->linked, closing->linked_count,
                                       &closing->linked_capacity, sizeof *closing->linked);
    closing->linked[closing->linked_count++] = number;
}

static int compare_numbers(const void *a, const void *b)
{
    uint64_t one = *(const uint64_t *)a;
    uint64_t other = *(const uint64_t *)b;
    return (one > other) - (one < other);
}

static bool is_closing(const struct closing *closing, uint32_t kindergarten)
{
    return json_object_getn(closing->numbers, (const char *)&kindergarten, sizeof kindergarten);
}

/* Adds KINDERGARTEN to CLOSING, and its free places to the response. */
static void include(struct closing *closing, uint32_t kindergarten, bool is_ordinary_only)
{
    json_t *count = json_object_get(closing->closure, "free_places");
    struct kz_places_view places;
    uint64_t cursor = 0;

    (void)json_object_setn_new_nocheck(closing->numbers, (const char *)&kindergarten,
                                       sizeof kindergarten, json_true());
    kz_machine_visit_linked(closing->machine, kindergarten, add_linked, closing);
    while (kz_machine_next_places_at(closing->machine, kindergarten, &cursor, &places))
        if (!is_ordinary_only || places.kind == KZ_ORDINARY)
            (void)json_integer_set(count, json_integer_value(count) + places.free_places);
}

static void add(const struct closing *closing, const char *group, uint64_t application)
{
    int failed = json_array_append_new(json_object_get(closing->closure, group),
                                       json_integer((json_int_t)application));
    KZ_ASSERT(failed == 0);
}

static bool has_closing_wish(const struct closing *closing,
                             const struct kz_application_view *application)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX && application->wishes[i] != 0; i++)
        if (is_closing(closing, application->wishes[i])) return true;
    return false;
}

static bool has_other_open_wish(const struct closing *closing,
                                const struct kz_application_view *application)
{
    struct kz_kindergarten_fields other;

    for (unsigned i = 0; i < KZ_WISHES_MAX && application->wishes[i] != 0; i++) {
        uint32_t wish = application->wishes[i];
        if (!is_closing(closing, wish) && kz_machine_kindergarten(closing->machine, wish, &other) &&
            other.open)
            return true;
    }
    return false;
}

/* Adds APPLICATION to each group of the response that it belongs to. */
static void classify(const struct closing *closing, const struct kz_application_view *application)
{
    uint64_t number = application->number;
    bool attends = is_closing(closing, application->attends);

    if (is_closing(closing, application->kindergarten)) add(closing, "referred", number);
    if (attends) add(closing, "attending", number);
    if (is_closing(closing, application->destination)) add(closing, "arriving", number);
    if (!has_closing_wish(closing, application)) return;
    if (application->attends != 0) {
        if (application->destination == 0 && !attends) add(closing, "movers", number);
    } else if (application->state != KZ_REFERRED && application->state != KZ_ENROLLED &&
               application->state != KZ_WITHDRAWN) {
        add(closing, "wishing", number);
        if (!has_other_open_wish(closing, application)) add(closing, "stranded", number);
    }
}

/* Adds the called applications for which BULLETIN will have no place left (R20). */
static void add_called(const struct closing *closing, const struct kz_bulletin_view *bulletin)
{
    struct kz_places_view places;
    uint64_t cursor = 0;
    uint64_t left = 0;

    while (left < bulletin->grants &&
           kz_machine_next_places_for(closing->machine, bulletin->queue, &cursor, &places))
        if (places.bulletin == bulletin->index && !is_closing(closing, places.kindergarten))
            left += places.free_places;
    for (uint64_t rank = left; rank < bulletin->grants; rank++)
        add(closing, "called", kz_machine_grant_holder(closing->machine, bulletin, (uint32_t)rank));
}

json_t *kz_view_closure(const struct kz_view *view, struct kz_closure_scope scope)
{
    const struct kz_machine *machine = view->machine;
    struct kz_kindergarten_fields fields;
    struct kz_kindergarten_fields part;
    struct kz_application_view application;
    struct kz_bulletin_view bulletin;
    uint32_t cursor = 0;

    if (!kz_machine_kindergarten(machine, scope.kindergarten, &fields)) return NULL;
    struct closing closing = {.machine = machine, .numbers = json_object()};
    closing.closure = json_pack(
        "{sI sI si s[] s[] s[] s[] s[] s[] s[]}", "index", (json_int_t)kz_machine_applied(machine),
        "kindergarten", (json_int_t)scope.kindergarten, "free_places", 0, "called", "referred",
        "attending", "arriving", "movers", "wishing", "stranded");
    if (scope.has_all_sections) {
        while (kz_sections_next_part(view->changes, machine, scope.kindergarten, &cursor, &part))
            if (part.open) include(&closing, part.kindergarten, scope.is_ordinary_only);
    } else {
        include(&closing, scope.kindergarten, scope.is_ordinary_only);
    }
    if (closing.linked_count > 0)
        qsort(closing.linked, closing.linked_count, sizeof *closing.linked, compare_numbers);
    for (uint32_t i = 0; i < closing.linked_count; i++)
        if ((i == 0 || closing.linked[i] != closing.linked[i - 1]) &&
            kz_machine_application(machine, closing.linked[i], &application) &&
            (!scope.is_ordinary_only || application.queue.kind == KZ_ORDINARY))
            classify(&closing, &application);
    for (uint64_t next = 0; kz_machine_next_bulletin(machine, fields.territory, &next, &bulletin);)
        if (!scope.is_ordinary_only || bulletin.queue.kind == KZ_ORDINARY)
            add_called(&closing, &bulletin);
    free(closing.linked);
    json_decref(closing.numbers);
    return closing.closure;
}

/* ---- Attendance ---- */

static json_t *attending_child(const struct kz_view *view, uint64_t number)
{
    struct kz_application_view child;
    bool exists = kz_machine_application(view->machine, number, &child);
    json_t *wishes = json_array();

    KZ_ASSERT(exists && child.attends != 0);
    for (unsigned i = 0; i < KZ_WISHES_MAX && child.wishes[i] != 0; i++)
        (void)json_array_append_new(wishes, json_integer(child.wishes[i]));
    uint64_t wish = child.wishes[0] == 0 ? 0 : kz_last_step_wish_index(view->changes, &child);
    return json_pack("{sI sI si ss ss sb so sI}", "application", (json_int_t)number, "attends",
                     (json_int_t)child.attends, "birth_year", (int)child.queue.birth_year, "kind",
                     kz_enum_name(&kz_kind_names, child.queue.kind), "category",
                     kz_enum_name(&kz_category_names, child.category), "in_transfer",
                     child.destination != 0, "wishes", wishes, "wish_entry", (json_int_t)wish);
}

json_t *kz_view_attendance(const struct kz_view *view, uint32_t kindergarten)
{
    const struct kz_machine *machine = view->machine;
    struct kz_kindergarten_fields part;
    json_t *list = json_array();
    uint32_t cursor = 0;

    while (kz_sections_next_part(view->changes, machine, kindergarten, &cursor, &part)) {
        uint64_t number = 0;
        for (uint32_t i = 0; i < kz_machine_children(machine, part.kindergarten,
                                                     KZ_CHILDREN_ATTENDING, i, &number, 1);
             i++)
            (void)json_array_append_new(list, attending_child(view, number));
    }
    return json_pack("{sI so}", "index", (json_int_t)kz_machine_applied(machine), "attending",
                     list);
}
