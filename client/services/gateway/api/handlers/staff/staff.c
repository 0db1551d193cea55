/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the staff endpoints: devices, settings, and kindergartens' free places. */
#include "client/replay/history/head_rights.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/section_checks.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/gateway/api/state/cluster_identity.h"
#include "client/services/gateway/views/staff/actors.h"
#include "statemachine/base/hex.h"

#include <time.h>

/* ---- Devices ---- */

void kz_get_staff(struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_actor_fields actor = {.number = 0};
    char hash[2 * KZ_HASH_SIZE + 1];
    char id[2 * KZ_ID_SIZE + 1];
    uint8_t cluster[KZ_ID_SIZE];
    struct timespec now;

    if (!kz_cluster_id(call->gateway, cluster)) {
        kz_reply_error(call, "busy", "the gateway has not reached any node yet");
        return;
    }
    const struct kz_view view = kz_call_view(call);
    json_t *actors = json_array();
    (void)clock_gettime(CLOCK_REALTIME, &now);
    while (kz_machine_next_actor_of_key(machine, call->principal.key_hash, actor.number, &actor)) {
        if (actor.role == KZ_ROLE_NONE) continue;
        json_t *item = kz_view_actor(&actor);
        kz_view_add_kindergarten_name(&view, &actor, item);
        kz_view_add_section(&view, &actor, item);
        if (json_object_get(item, "section") != NULL)
            (void)json_object_set_new(
                item, "missing_sections",
                kz_view_missing_sections(&view, actor.key_hash, actor.kindergarten));
        (void)json_array_append_new(actors, item);
    }
    kz_reply(call, 200,
             json_pack("{ss ss sI so}", "key_hash",
                       kz_hex_write(call->principal.key_hash, KZ_HASH_SIZE, hash), "cluster",
                       kz_hex_write(cluster, sizeof cluster, id), "clock",
                       (json_int_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, "actors", actors));
}

/* The response repeats the record, because the actor may have left the caller's scope before a
 * retry. */
static void on_actor(struct kz_call *call)
{
    kz_reply(call, 200, kz_view_actor(&call->command->entry.actor_entry));
}

/* Returns true if ACTOR gives a present head a section that its key lacks, and has not lost. */
static bool adds_section(const struct kz_view *view, const struct kz_actor_fields *actor)
{
    struct kz_actor_fields other = {.number = 0};
    const uint8_t *key_hash = actor->key_hash;
    uint32_t section = actor->kindergarten;

    return kz_head_rights_next(view->changes, view->machine, key_hash, section, &other) &&
           kz_head_rights_actor(view->machine, key_hash, section) == 0 &&
           !kz_head_rights_were_revoked(view->changes, view->machine, key_hash, section);
}

void kz_post_actor(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const json_t *condition = json_object_get(call->body, "adds_section");

    if (condition != NULL && !json_is_boolean(condition)) {
        kz_reply_error(call, "invalid", "adds_section: must be true or false");
    } else if (json_is_true(condition) && !kz_call_is_in_ledger(call) &&
               !adds_section(&view, &call->command->entry.actor_entry)) {
        kz_reply_error(call, "changed",
                       "adds_section: the key is not a head of this kindergarten, is being "
                       "removed, or has this section already; list its actors again");
    } else {
        kz_write_submit_signed(call, on_actor);
    }
}

/* ---- Settings ---- */

void kz_post_setting(struct kz_call *call)
{
    kz_write_submit_signed(call, kz_write_reply_index);
}

/* ---- Kindergartens ---- */

static json_t *read_kindergarten(const struct kz_call *call, uint32_t number)
{
    const struct kz_view view = kz_call_view(call);
    return kz_view_own_kindergarten(&view, kz_mirror_changes(call->gateway->mirror), number);
}

static void on_places(struct kz_call *call)
{
    kz_reply(call, 200, read_kindergarten(call, call->command->entry.places.kindergarten));
}

void kz_post_places(struct kz_call *call)
{
    const struct kz_entry *entry = &call->command->entry;

    /* Places that are in the wrong section can always be taken back. */
    if (entry->type == KZ_RETRACT ||
        kz_section_check_kind(call, entry->places.kind, &entry->places.kindergarten, 1))
        kz_write_submit_signed(call, on_places);
}
