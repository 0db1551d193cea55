/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for territories and kindergartens. */
#include "client/gateway/views/view.h"

#include "client/gateway/details/directory.h"
#include "statemachine/record/date.h"

static json_t *settings(const struct kz_policy_fields *policy)
{
    char evening[KZ_HOUR_TEXT_SIZE];
    char morning[KZ_HOUR_TEXT_SIZE];

    kz_hour_format(policy->evening, evening);
    kz_hour_format(policy->morning, morning);
    return json_pack("{ss ss si si si ss si si si sb sb sb sb sb}", "evening", evening, "morning",
                     morning, "first_priority", policy->first_priority, "general", policy->general,
                     "access_days", policy->access_days, "access_unit",
                     kz_enum_name(&kz_access_unit_names, policy->access_unit), "referral_days",
                     policy->referral_days, "stop_list_days", policy->stop_list_days,
                     "unused_limit", policy->unused_limit, "register_closed",
                     (int)policy->register_closed, "by_wishes", policy->by_wishes == KZ_SETTING_ON,
                     "halted", policy->halted == KZ_SETTING_ON, "transfers",
                     policy->transfers == KZ_SETTING_ON, "protect_deadlines",
                     policy->protect_deadlines == KZ_SETTING_ON);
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
