/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for territories, their calendars and kindergartens. */
#include "client/services/gateway/views/views.h"

#include "client/common/json/field_text.h"
#include "client/services/shared/details/directory.h"

#define CALENDAR_DAYS 365

static json_t *settings(const struct kz_policy_fields *policy)
{
    const struct kz_schema *schema = kz_schema_of(KZ_POLICY);
    json_t *object = json_object();
    char text[KZ_ALLOWED_SIZE];

    for (unsigned i = 1; i < schema->count; i++) {
        const struct kz_field *field = &schema->fields[i];
        *kz_field_put(text, field, (const char *)policy + kz_field_offset(field)) = '\0';
        (void)json_object_set_new(object, field->name, json_loads(text, JSON_DECODE_ANY, NULL));
    }
    return object;
}

json_t *kz_view_territory(const struct kz_view *view, uint32_t territory)
{
    struct kz_local local;

    if (!kz_local_read(view, territory, &local)) return NULL;
    json_t *contacts =
        json_copy(kz_directory_find(view->directory, view->machine, territory, 0, view->language));
    json_t *object =
        json_pack("{sI ss% so so so so so}", "territory", (json_int_t)territory, "name",
                  local.territory.name.bytes, (size_t)local.territory.name.size, "now",
                  kz_json_instant(&local, view->now), "next_evening",
                  kz_json_instant(&local, local.next_evening), "next_morning",
                  kz_json_instant(&local, local.next_morning), "settings", settings(&local.policy),
                  "contacts", contacts);
    /* The details may override the territory's name with a translation. */
    json_t *name = json_object_get(contacts, "name");
    if (json_is_string(name)) (void)json_object_set(object, "name", name);
    (void)json_object_del(contacts, "name");
    return object;
}

json_t *kz_view_kindergartens(const struct kz_view *view, uint32_t territory)
{
    struct kz_kindergarten_fields kindergarten;
    struct kz_local local;
    uint32_t cursor = 0;

    if (!kz_local_read(view, territory, &local)) return NULL;
    json_t *list = json_array();
    while (kz_machine_next_kindergarten(view->machine, territory, &cursor, &kindergarten)) {
        json_t *item =
            json_pack("{sI ss% sb}", "kindergarten", (json_int_t)kindergarten.kindergarten, "name",
                      kindergarten.name.bytes, (size_t)kindergarten.name.size, "open",
                      (int)kindergarten.open);
        (void)json_object_update(item,
                                 kz_directory_facts(view->directory, view->machine, view->changes,
                                                    kindergarten.kindergarten, view->language));
        (void)json_array_append_new(list, item);
    }
    return json_pack("{sI sI so}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "territory", (json_int_t)territory, "kindergartens", list);
}

/* Lists the days off of the year from TODAY. TERRITORY 0 has only those of all territories. */
static json_t *list_days_off(const struct kz_machine *machine, uint32_t territory, int32_t today)
{
    json_t *days_off = json_array();

    for (int32_t date = today; date <= today + CALENDAR_DAYS; date++)
        if (!kz_machine_is_working_day(machine, territory, date))
            (void)json_array_append_new(days_off, kz_json_date(date));
    return days_off;
}

json_t *kz_view_calendar(const struct kz_view *view, uint32_t territory)
{
    struct kz_local local;

    if (!kz_local_read(view, territory, &local)) return NULL;
    return json_pack("{sI sI so so so so}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "territory", (json_int_t)territory, "from", kz_json_date(local.date), "to",
                     kz_json_date(local.date + CALENDAR_DAYS), "days_off",
                     list_days_off(view->machine, territory, local.date), "general_days_off",
                     list_days_off(view->machine, 0, local.date));
}
