/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the state of an invitation from the ledger. */
#include "client/services/gateway/invitations/invitation.h"

#include "client/replay/history/sections.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/actor_request.h"

#include <string.h>

struct kz_invited_device kz_invitation_device(const struct kz_change_index *changes,
                                              const struct kz_machine *machine,
                                              const uint8_t key_hash[static KZ_HASH_SIZE],
                                              uint32_t kindergarten)
{
    struct kz_invited_device device = {.is_head = false};
    struct kz_actor_fields actor = {.number = 0};
    uint32_t parent = kz_sections_parent(changes, machine, kindergarten);

    while (kz_machine_next_actor_of_key(machine, key_hash, actor.number, &actor)) {
        if (actor.role == KZ_ROLE_NONE) {
            device.removed_count++;
        } else if (kz_sections_parent(changes, machine, actor.kindergarten) == parent) {
            device.is_head = true;
        } else {
            device.other_role_count++;
        }
    }
    return device;
}

static bool issuer_administers(const struct kz_invitation *invitation,
                               const struct kz_machine *machine, uint32_t territory)
{
    struct kz_actor_fields issuer;

    return kz_machine_actor(machine, invitation->issuer, &issuer) &&
           issuer.role == KZ_ADMINISTRATOR &&
           (issuer.territory == 0 || issuer.territory == territory) &&
           memcmp(issuer.key_hash, invitation->issuer_key_hash, KZ_HASH_SIZE) == 0;
}

/* Returns true if the ledger has accepted the entry that approves the device for PART. The record
 * of its request id shows this even after a later entry has replaced the actor and its key. */
static bool was_approved_for(const struct kz_invitation *invitation,
                             const struct kz_machine *machine,
                             const struct kz_kindergarten_fields *part, int64_t now)
{
    struct kz_entry entry = {.type = KZ_ACTOR,
                             .actor_entry = {.number = invitation->actor,
                                             .role = KZ_ROLE_KINDERGARTEN,
                                             .territory = part->territory,
                                             .kindergarten = part->kindergarten}};
    struct kz_outcome outcome;
    uint64_t index = 0;
    enum kz_result result = KZ_RESULT_OK;

    memcpy(entry.actor_entry.key_hash, invitation->key_hash, KZ_HASH_SIZE);
    kz_actor_request_make(invitation->actor, entry.request);
    return kz_machine_request(machine, entry.request, now, &index, &result) &&
           result == KZ_RESULT_OK && kz_machine_is_duplicate(machine, &entry, now, &outcome) &&
           outcome.result == KZ_RESULT_REPEATED;
}

static bool was_approved(const struct kz_invitation *invitation,
                         const struct kz_change_index *changes, const struct kz_machine *machine,
                         int64_t now)
{
    struct kz_kindergarten_fields part;
    uint32_t cursor = 0;

    if (invitation->actor == 0) return false;
    while (kz_sections_next_part(changes, machine, invitation->kindergarten, &cursor, &part))
        if (was_approved_for(invitation, machine, &part, now)) return true;
    return false;
}

enum kz_invitation_state kz_invitation_state(const struct kz_invitation *invitation,
                                             const struct kz_change_index *changes,
                                             const struct kz_machine *machine, int64_t now)
{
    struct kz_kindergarten_fields kindergarten;

    if (now - invitation->expires_at >= KZ_INVITATION_RETENTION_MS ||
        !kz_machine_kindergarten(machine, invitation->kindergarten, &kindergarten))
        return KZ_INVITATION_ENDED;
    bool has_issuer = issuer_administers(invitation, machine, kindergarten.territory);
    if (invitation->used_at == 0) {
        if (!has_issuer) return KZ_INVITATION_ENDED;
        return now < invitation->expires_at ? KZ_INVITATION_VALID : KZ_INVITATION_EXPIRED;
    }
    const struct kz_invited_device device =
        kz_invitation_device(changes, machine, invitation->key_hash, invitation->kindergarten);
    if (device.is_head) return KZ_INVITATION_APPROVED;
    bool was_removed = device.removed_count > invitation->removed_count ||
                       was_approved(invitation, changes, machine, now);
    return has_issuer && !was_removed ? KZ_INVITATION_WAITING : KZ_INVITATION_ENDED;
}

const char *kz_invitation_state_name(enum kz_invitation_state state)
{
    static const char *const names[] = {
        [KZ_INVITATION_VALID] = "valid",     [KZ_INVITATION_EXPIRED] = "expired",
        [KZ_INVITATION_WAITING] = "waiting", [KZ_INVITATION_APPROVED] = "approved",
        [KZ_INVITATION_ENDED] = "ended",
    };

    KZ_ASSERT(state <= KZ_INVITATION_ENDED);
    return names[state];
}
