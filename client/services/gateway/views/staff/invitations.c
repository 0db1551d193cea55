/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the response bodies about invitations. They never contain the hash of a secret. */
#include "client/services/gateway/views/staff/invitations.h"

#include "client/replay/history/head_rights.h"
#include "client/replay/history/sections.h"
#include "client/services/gateway/views/staff/actors.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>

#define NUMBER_TEXT_SIZE 11

char *kz_view_invitation_version(const struct kz_invitation *invitation,
                                 char out[static KZ_INVITATION_VERSION_SIZE])
{
    uint8_t bytes[2 * KZ_HASH_SIZE + 8 + 4];
    uint8_t hash[KZ_SHA256_SIZE];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    kz_write_bytes(&writer, invitation->secret_hash, KZ_HASH_SIZE);
    kz_write_bytes(&writer, invitation->key_hash, KZ_HASH_SIZE);
    kz_write_u64(&writer, (uint64_t)invitation->tried_again_at);
    kz_write_u32(&writer, invitation->other_link_count);
    kz_sha256(bytes, sizeof bytes, hash);
    return kz_hex_write(hash, KZ_INVITATION_VERSION_SIZE / 2, out);
}

json_t *kz_view_invitation_last_day(const struct kz_local *local,
                                    const struct kz_invitation *invitation)
{
    int32_t minutes = 0;

    return kz_json_date(
        kz_date_at(invitation->expires_at - 1, local->territory.utc_offset_minutes, &minutes));
}

bool kz_view_is_any_section_open(const struct kz_view *view, uint32_t kindergarten)
{
    struct kz_kindergarten_fields part;
    uint32_t cursor = 0;

    while (kz_sections_next_part(view->changes, view->machine, kindergarten, &cursor, &part))
        if (part.open) return true;
    return false;
}

/* ---- For administrators ---- */

struct kz_invitation *kz_view_find_invitation(const struct kz_view *view,
                                              struct kz_invitations *invitations,
                                              uint32_t kindergarten)
{
    struct kz_kindergarten_fields part;
    struct kz_invitation *found = NULL;
    uint32_t cursor = 0;

    while (kz_sections_next_part(view->changes, view->machine, kindergarten, &cursor, &part)) {
        struct kz_invitation *invitation = kz_invitations_find(invitations, part.kindergarten);
        if (invitation == NULL) continue;
        enum kz_invitation_state state =
            kz_invitation_state(invitation, view->changes, view->machine, view->now);
        if (state == KZ_INVITATION_WAITING) return invitation;
        if (state != KZ_INVITATION_ENDED && (found == NULL || state == KZ_INVITATION_VALID))
            found = invitation;
    }
    return found;
}

static char *number_text(uint32_t number, char out[static NUMBER_TEXT_SIZE])
{
    (void)snprintf(out, NUMBER_TEXT_SIZE, "%" PRIu32, number);
    return out;
}

/* Returns an object that maps the number of a whole kindergarten of TERRITORY to an object whose
 * keys are the hashes of its devices. That object is empty if all of them were removed. The rules
 * do not require an actor to have its kindergarten's territory. */
static json_t *collect_devices(const struct kz_view *view, uint32_t territory)
{
    struct kz_actor_fields actor;
    struct kz_kindergarten_fields kindergarten;
    char number[NUMBER_TEXT_SIZE];
    char hash[2 * KZ_HASH_SIZE + 1];
    json_t *all = json_object();

    for (uint32_t ordinal = 1; kz_machine_actor_at(view->machine, ordinal, &actor); ordinal++) {
        bool is_removed = actor.role == KZ_ROLE_NONE && actor.territory == territory;
        if (is_removed)
            actor.kindergarten = kz_head_rights_former_kindergarten(view->changes, &actor);
        if ((actor.role != KZ_ROLE_KINDERGARTEN && !is_removed) ||
            !kz_machine_kindergarten(view->machine, actor.kindergarten, &kindergarten) ||
            kindergarten.territory != territory)
            continue;
        number_text(kz_sections_parent(view->changes, view->machine, actor.kindergarten), number);
        if (json_object_get(all, number) == NULL)
            (void)json_object_set_new(all, number, json_object());
        if (is_removed) continue;
        (void)json_object_set_new(json_object_get(all, number),
                                  kz_hex_write(actor.key_hash, KZ_HASH_SIZE, hash), json_true());
    }
    return all;
}

/* Lists those DEVICES that lack a section of KINDERGARTEN. DEVICES may be NULL. */
static json_t *list_incomplete(const struct kz_view *view, uint32_t kindergarten, json_t *devices)
{
    uint8_t key_hash[KZ_HASH_SIZE];
    json_t *list = json_array();

    for (void *at = json_object_iter(devices); at != NULL;
         at = json_object_iter_next(devices, at)) {
        const char *hash = json_object_iter_key(at);
        bool is_hash = kz_hex_read(hash, key_hash, KZ_HASH_SIZE);
        KZ_ASSERT(is_hash);
        json_t *missing = kz_view_missing_sections(view, key_hash, kindergarten);
        if (json_array_size(missing) > 0) {
            bool were_revoked =
                kz_head_rights_were_revoked(view->changes, view->machine, key_hash, kindergarten);
            (void)json_array_append_new(
                list, json_pack("{ss sb}", "key_hash", hash, "is_being_removed", were_revoked));
        }
        json_decref(missing);
    }
    return list;
}

static json_t *describe_device(const struct kz_view *view, const struct kz_local *local,
                               const struct kz_invitation *invitation)
{
    char key[2 * KZ_HASH_SIZE + 1];
    const struct kz_invited_device device = kz_invitation_device(
        view->changes, view->machine, invitation->key_hash, invitation->kindergarten);
    int64_t tried = invitation->tried_again_at;

    return json_pack("{ss so so sI sI sb}", "key_hash",
                     kz_hex_write(invitation->key_hash, KZ_HASH_SIZE, key), "used_at",
                     kz_json_instant(local, invitation->used_at), "tried_again_at",
                     tried == 0 ? json_null() : kz_json_instant(local, tried), "other_links",
                     (json_int_t)invitation->other_link_count, "other_roles",
                     (json_int_t)device.other_role_count, "was_removed", device.removed_count > 0);
}

/* Returns JSON null if INVITATION is NULL. */
static json_t *describe(const struct kz_view *view, const struct kz_local *local,
                        const struct kz_invitation *invitation)
{
    char version[KZ_INVITATION_VERSION_SIZE];

    if (invitation == NULL) return json_null();
    enum kz_invitation_state state =
        kz_invitation_state(invitation, view->changes, view->machine, view->now);
    return json_pack("{ss ss so so}", "state", kz_invitation_state_name(state), "version",
                     kz_view_invitation_version(invitation, version), "last_day",
                     kz_view_invitation_last_day(local, invitation), "device",
                     invitation->used_at == 0 ? json_null()
                                              : describe_device(view, local, invitation));
}

json_t *kz_view_invitations(const struct kz_view *view, const struct kz_local *local,
                            struct kz_invitations *invitations)
{
    struct kz_kindergarten_fields kindergarten;
    char key[NUMBER_TEXT_SIZE];
    uint32_t territory = local->territory.territory;
    uint32_t cursor = 0;
    json_t *all_devices = collect_devices(view, territory);
    json_t *list = json_array();

    while (kz_machine_next_kindergarten(view->machine, territory, &cursor, &kindergarten)) {
        uint32_t number = kindergarten.kindergarten;
        if (kz_sections_parent(view->changes, view->machine, number) != number ||
            !kz_view_is_any_section_open(view, number))
            continue;
        json_t *devices = json_object_get(all_devices, number_text(number, key));
        json_t *item =
            json_pack("{sI ss% sI so so}", "kindergarten", (json_int_t)number, "name",
                      kindergarten.name.bytes, (size_t)kindergarten.name.size, "devices",
                      (json_int_t)json_object_size(devices), "incomplete",
                      list_incomplete(view, number, devices), "invitation",
                      describe(view, local, kz_view_find_invitation(view, invitations, number)));
        if (devices != NULL && json_object_size(devices) == 0)
            (void)json_object_set_new(item, "had_device", json_true());
        (void)json_array_append_new(list, item);
    }
    json_decref(all_devices);
    return json_pack("{sI so}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "kindergartens", list);
}

/* ---- For heads ---- */

json_t *kz_view_invitation_link(const struct kz_view *view, const struct kz_invitation *invitation,
                                const uint8_t *key_hash)
{
    struct kz_kindergarten_fields kindergarten;
    struct kz_local local;
    enum kz_invitation_state state =
        kz_invitation_state(invitation, view->changes, view->machine, view->now);
    const char *name = kz_invitation_state_name(state);

    if (state == KZ_INVITATION_ENDED) return NULL;
    uint32_t parent = kz_sections_parent(view->changes, view->machine, invitation->kindergarten);
    bool exists = kz_machine_kindergarten(view->machine, parent, &kindergarten) &&
                  kz_local_read(view, kindergarten.territory, &local);
    KZ_ASSERT(exists);
    if (key_hash != NULL &&
        kz_invitation_device(view->changes, view->machine, key_hash, invitation->kindergarten)
            .is_head) {
        name = kz_invitation_state_name(KZ_INVITATION_APPROVED);
    } else if (!kz_view_is_any_section_open(view, parent)) {
        name = "closed";
    } else if (invitation->used_at != 0 &&
               (key_hash == NULL || memcmp(key_hash, invitation->key_hash, KZ_HASH_SIZE) != 0)) {
        name = "used";
    }
    return json_pack("{ss sI sI ss% so}", "state", name, "territory",
                     (json_int_t)kindergarten.territory, "kindergarten",
                     (json_int_t)invitation->kindergarten, "name", kindergarten.name.bytes,
                     (size_t)kindergarten.name.size, "last_day",
                     kz_view_invitation_last_day(&local, invitation));
}
