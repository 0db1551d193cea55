/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for a kindergarten's attending, arriving and wishing children. */
#include "client/services/gateway/views/kindergartens/children.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

static void add_attending(json_t *list, const struct kz_application_view *child)
{
    json_t *leaving = child->destination == 0
                          ? json_null()
                          : json_pack("{so}", "last_day", kz_json_date(child->last_day));

    (void)json_array_append_new(
        list, json_pack("{sI si ss so}", "application", (json_int_t)child->number, "birth_year",
                        (int)child->queue.birth_year, "kind",
                        kz_enum_name(&kz_kind_names, child->queue.kind), "leaving", leaving));
}

static void add_arriving(json_t *list, const struct kz_application_view *child)
{
    (void)json_array_append_new(
        list, json_pack("{sI si ss so sb}", "application", (json_int_t)child->number, "birth_year",
                        (int)child->queue.birth_year, "kind",
                        kz_enum_name(&kz_kind_names, child->queue.kind), "last_day",
                        kz_json_date(child->last_day), "confirmed", (int)child->confirmed));
}

/* Counts CHILD in the row of its queue. Children arrive sorted by queue, so only the last row can
 * match. */
static void add_wishing(json_t *list, const struct kz_application_view *child)
{
    json_t *last = json_array_get(list, json_array_size(list) - 1);
    json_t *count = json_object_get(last, "count");
    json_t *row =
        json_pack("{si ss sI}", "birth_year", (int)child->queue.birth_year, "kind",
                  kz_enum_name(&kz_kind_names, child->queue.kind), "count", (json_int_t)1);

    if (json_equal(json_object_get(last, "birth_year"), json_object_get(row, "birth_year")) &&
        json_equal(json_object_get(last, "kind"), json_object_get(row, "kind"))) {
        (void)json_integer_set(count, json_integer_value(count) + 1);
        json_decref(row);
    } else {
        (void)json_array_append_new(list, row);
    }
}

static json_t *list_of(const struct kz_machine *machine, uint32_t kindergarten,
                       enum kz_children group,
                       void (*add)(json_t *list, const struct kz_application_view *child))
{
    uint32_t count = kz_machine_children(machine, kindergarten, group, 0, NULL, 0);
    uint64_t *numbers = kz_allocator_system.allocate(NULL, (count + (size_t)1) * sizeof *numbers);
    json_t *list = json_array();

    (void)kz_machine_children(machine, kindergarten, group, 0, numbers, count);
    for (uint32_t i = 0; i < count; i++) {
        struct kz_application_view child;
        bool exists = kz_machine_application(machine, numbers[i], &child);
        KZ_ASSERT(exists && child.attends != 0);
        add(list, &child);
    }
    free(numbers);
    return list;
}

json_t *kz_view_children(const struct kz_view *view, uint32_t kindergarten)
{
    const struct kz_machine *machine = view->machine;

    if (!kz_view_has_attendance(view)) return json_object();
    return json_pack("{so so so}", "attending",
                     list_of(machine, kindergarten, KZ_CHILDREN_ATTENDING, add_attending),
                     "arriving", list_of(machine, kindergarten, KZ_CHILDREN_ARRIVING, add_arriving),
                     "wishing", list_of(machine, kindergarten, KZ_CHILDREN_WISHING, add_wishing));
}
