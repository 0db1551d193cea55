/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for actors, and finds unused actor numbers. */
#include "client/services/gateway/views/staff/actors.h"

#include "client/replay/history/head_rights.h"
#include "client/replay/history/sections.h"
#include "client/services/gateway/views/territories/territory_search.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/actor_request.h"

json_t *kz_view_actor(const struct kz_actor_fields *actor)
{
    char hash[2 * KZ_HASH_SIZE + 1];
    return json_pack("{sI ss sI sI ss}", "number", (json_int_t)actor->number, "role",
                     kz_enum_name(&kz_role_names, actor->role), "territory",
                     (json_int_t)actor->territory, "kindergarten", (json_int_t)actor->kindergarten,
                     "key_hash", kz_hex_write(actor->key_hash, KZ_HASH_SIZE, hash));
}

void kz_view_add_other_roles(const struct kz_view *view, const struct kz_actor_fields *actor,
                             json_t *item)
{
    struct kz_actor_fields other = {.number = 0};
    json_int_t count = 0;

    if (actor->role == KZ_ROLE_NONE) return;
    while (kz_machine_next_actor_of_key(view->machine, actor->key_hash, other.number, &other))
        count += other.number != actor->number && other.role != KZ_ROLE_NONE;
    (void)json_object_set_new(item, "other_roles", json_integer(count));
}

void kz_view_add_section(const struct kz_view *view, const struct kz_actor_fields *actor,
                         json_t *item)
{
    struct kz_section section;

    if (!kz_sections_find(view->changes, view->machine, actor->kindergarten, &section)) return;
    const json_t *facts = kz_directory_facts(view->directory, view->machine, view->changes,
                                             actor->kindergarten, view->language);
    (void)json_object_set(item, "section", json_object_get(facts, "section"));
}

json_t *kz_view_missing_sections(const struct kz_view *view,
                                 const uint8_t key_hash[static KZ_HASH_SIZE], uint32_t kindergarten)
{
    struct kz_kindergarten_fields part;
    uint32_t parent = kz_sections_parent(view->changes, view->machine, kindergarten);
    uint32_t cursor = 0;
    json_t *missing = json_array();

    while (kz_sections_next_part(view->changes, view->machine, kindergarten, &cursor, &part)) {
        if (kz_head_rights_actor(view->machine, key_hash, part.kindergarten) != 0) continue;
        size_t position = part.kindergarten == parent ? 0 : json_array_size(missing);
        (void)json_array_insert_new(missing, position, json_integer(part.kindergarten));
    }
    return missing;
}

bool kz_view_next_device_actor(const struct kz_view *view, const struct kz_actor_fields *actor,
                               struct kz_actor_fields *part)
{
    while (kz_head_rights_next(view->changes, view->machine, actor->key_hash, actor->kindergarten,
                               part))
        if (part->territory == actor->territory) return true;
    return false;
}

void kz_view_add_kindergarten_name(const struct kz_view *view, const struct kz_actor_fields *actor,
                                   json_t *item)
{
    struct kz_kindergarten_fields fields;

    if (kz_machine_kindergarten(view->machine, actor->kindergarten, &fields))
        (void)json_object_set_new(item, "kindergarten_name",
                                  json_stringn(fields.name.bytes, fields.name.size));
}

/* The contacts file may hold a value of another type where a text belongs. */
static void set_text(json_t *item, const char *key, json_t *value)
{
    if (json_is_string(value)) (void)json_object_set(item, key, value);
}

void kz_view_add_territory_names(const struct kz_view *view, const struct kz_actor_fields *actor,
                                 json_t *item)
{
    json_t *names = kz_view_territory_names(view, actor->territory);

    set_text(item, "territory_name", json_object_get(names, "name"));
    set_text(item, "district", json_object_get(names, "district"));
    set_text(item, "region", json_object_get(names, "region"));
    json_decref(names);
}

bool kz_view_is_actor_number_free(const struct kz_view *view, uint32_t number)
{
    struct kz_actor_fields actor;
    uint8_t request[KZ_ID_SIZE];
    uint64_t index;
    enum kz_result result;

    kz_actor_request_make(number, request);
    return number != 0 && !kz_machine_actor(view->machine, number, &actor) &&
           !kz_machine_request(view->machine, request, view->now, &index, &result);
}

uint32_t kz_view_highest_actor_number(const struct kz_view *view)
{
    struct kz_actor_fields actor;
    uint32_t highest = 0;

    for (uint32_t ordinal = 1; kz_machine_actor_at(view->machine, ordinal, &actor); ordinal++)
        if (actor.number > highest) highest = actor.number;
    return highest;
}

uint32_t kz_view_next_actor_number(const struct kz_view *view)
{
    uint32_t next = kz_view_highest_actor_number(view) + 1; /* The numbers wrap around. */

    while (!kz_view_is_actor_number_free(view, next))
        next++;
    return next;
}
