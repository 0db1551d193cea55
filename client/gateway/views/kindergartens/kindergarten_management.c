/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for editing a territory's kindergartens, and for the preview of a closure. */
#include "client/gateway/views/kindergartens/kindergarten_management.h"

#include "client/gateway/details/directory.h"
#include "statemachine/base/assert.h"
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

static json_int_t count_free_places(const struct kz_machine *machine, uint32_t kindergarten)
{
    struct kz_places_view places;
    uint64_t cursor = 0;
    json_int_t count = 0;

    while (kz_machine_next_places_at(machine, kindergarten, &cursor, &places))
        count += places.free_places;
    return count;
}

static void add(json_t *closure, const char *group, uint64_t application)
{
    int failed = json_array_append_new(json_object_get(closure, group),
                                       json_integer((json_int_t)application));
    KZ_ASSERT(failed == 0);
}

static bool wishes_for(const struct kz_application_view *application, uint32_t kindergarten)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (application->wishes[i] == kindergarten) return true;
    return false;
}

static bool has_other_open_wish(const struct kz_machine *machine,
                                const struct kz_application_view *application, uint32_t closing)
{
    struct kz_kindergarten_fields other;

    for (unsigned i = 0; i < KZ_WISHES_MAX; i++) {
        uint32_t wish = application->wishes[i];
        if (wish != 0 && wish != closing && kz_machine_kindergarten(machine, wish, &other) &&
            other.open)
            return true;
    }
    return false;
}

/* Adds APPLICATION to each group of CLOSURE that it belongs to. */
static void classify(json_t *closure, const struct kz_machine *machine,
                     const struct kz_application_view *application, uint32_t closing)
{
    uint64_t number = application->number;

    if (application->kindergarten == closing) add(closure, "referred", number);
    if (application->attends == closing) add(closure, "attending", number);
    if (application->destination == closing) add(closure, "arriving", number);
    if (!wishes_for(application, closing)) return;
    if (application->attends != 0) {
        if (application->destination == 0) add(closure, "movers", number);
    } else if (application->state != KZ_REFERRED && application->state != KZ_ENROLLED &&
               application->state != KZ_WITHDRAWN) {
        add(closure, "wishing", number);
        if (!has_other_open_wish(machine, application, closing)) add(closure, "stranded", number);
    }
}

json_t *kz_view_closure(const struct kz_view *view, uint32_t kindergarten)
{
    const struct kz_machine *machine = view->machine;
    struct kz_kindergarten_fields fields;
    struct kz_application_view application;
    uint64_t number = 0;

    if (!kz_machine_kindergarten(machine, kindergarten, &fields)) return NULL;
    json_t *closure =
        json_pack("{sI sI sI s[] s[] s[] s[] s[] s[]}", "index",
                  (json_int_t)kz_machine_applied(machine), "kindergarten", (json_int_t)kindergarten,
                  "free_places", count_free_places(machine, kindergarten), "referred", "attending",
                  "arriving", "movers", "wishing", "stranded");
    while ((number = kz_machine_next_application_in(machine, fields.territory, number)) != 0)
        if (kz_machine_application(machine, number, &application))
            classify(closure, machine, &application, kindergarten);
    return closure;
}
