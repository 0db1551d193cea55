/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the pins, which are the records of each node's key and data directory in the identity
 * file, and determines which key each peer must present. */
#include "node/core/peers/identity_pins.h"

#include "node/core/peers/membership_view.h"
#include "node/core/state.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

#define KEY_SHOWN_SIZE 8 /* The number of leading bytes of a key that messages show. */

bool kz_durable_has_regressed(const struct kz_durable *now, const struct kz_durable *earlier)
{
    if (now->term != earlier->term) return now->term < earlier->term;
    if (earlier->voted_for != 0 && now->voted_for != earlier->voted_for) return true;
    return now->index < earlier->index;
}

const struct kz_pinned_peer *kz_pins_find(const struct kz_core *core, uint64_t id)
{
    for (unsigned i = 0; i < core->identity.peer_count; i++) {
        if (core->identity.peers[i].id == id) return &core->identity.peers[i];
    }
    return NULL;
}

/* Returns true if the membership MEMBERS carries another cluster's id. A ledger contains such
 * memberships if it was restored from that cluster's backup. Their keys must be ignored, because
 * the same node id can have a different key in each cluster. */
static bool is_foreign(const struct kz_core *core, const struct kz_membership_fields *members)
{
    return kz_has_request(members->cluster) &&
           memcmp(members->cluster, core->identity.cluster, KZ_ID_SIZE) != 0;
}

const uint8_t *kz_pins_key(const struct kz_core *core, uint64_t id)
{
    const struct kz_membership_fields *const known[] = {kz_core_members(core),
                                                        &core->members.fields, &core->dialed.fields,
                                                        &core->options.initial_members};
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        const struct kz_member *member = kz_member_find(known[i], id);
        if (member == NULL || id == core->candidate || is_foreign(core, known[i])) continue;
        if (kz_member_is_key(member->key)) return member->key;
        /* This membership lists the node without a key. Do not look in the lower-priority
         * memberships: after a restore from a backup, their keys may be outdated. */
        break;
    }
    const struct kz_pinned_peer *pin = kz_pins_find(core, id);
    return pin != NULL && kz_member_is_key(pin->key) ? pin->key : NULL;
}

/* Returns the id of the member that has KEY, or 0 if there is none. */
static uint64_t owner_of(const struct kz_core *core, const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    const struct kz_membership_fields *members = &core->dialed.fields;
    for (unsigned i = 0; i < members->count; i++) {
        if (memcmp(members->members[i].key, key, KZ_PUBLIC_KEY_SIZE) == 0)
            return members->members[i].id;
    }
    return 0;
}

bool kz_pins_match(const struct kz_core *core, uint64_t id,
                   const uint8_t key[static KZ_PUBLIC_KEY_SIZE],
                   char why[static KZ_PINS_REASON_SIZE])
{
    const uint8_t *expected = kz_pins_key(core, id);
    if (expected == NULL || memcmp(key, expected, KZ_PUBLIC_KEY_SIZE) == 0) return true;

    char known[2 * KEY_SHOWN_SIZE + 1];
    char seen[2 * KEY_SHOWN_SIZE + 1];
    unsigned long long own = core->options.id;
    unsigned long long other = id;
    unsigned long long owner = owner_of(core, key);
    int size = snprintf(why, KZ_PINS_REASON_SIZE,
                        "node %llu knows node %llu by the key %s…, but the node that claims to be "
                        "node %llu has the key %s…",
                        own, other, kz_hex_write(expected, KEY_SHOWN_SIZE, known), other,
                        kz_hex_write(key, KEY_SHOWN_SIZE, seen));
    size_t capacity = KZ_PINS_REASON_SIZE - (size_t)size;
    if (owner != 0) {
        snprintf(why + size, capacity,
                 ", which is node %llu's: an address or a key file is used twice", owner);
    } else {
        snprintf(why + size, capacity,
                 ": restore the file `key` in the data directory of node %llu, or replace the node "
                 "with one that has a new id",
                 other);
    }
    return false;
}

bool kz_pins_add(struct kz_core *core, uint64_t id, const uint8_t incarnation[static KZ_ID_SIZE],
                 const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    struct kz_identity *identity = &core->identity;
    struct kz_pinned_peer *slot = NULL;
    if (kz_pins_find(core, id) != NULL) return true;

    unsigned capacity = kz_pins_is_marked(core) ? KZ_MEMBERS_MAX : KZ_MEMBERS_MAX - 1;
    if (identity->peer_count < capacity) slot = &identity->peers[identity->peer_count++];
    for (unsigned i = 0; i < identity->peer_count && slot == NULL; i++) {
        uint64_t other = identity->peers[i].id;
        if (other != identity->id && kz_member_find(kz_core_members(core), other) == NULL)
            slot = &identity->peers[i];
    }
    if (slot == NULL) return false;
    *slot = (struct kz_pinned_peer){.id = id};
    memcpy(slot->incarnation, incarnation, KZ_ID_SIZE);
    memcpy(slot->key, key, KZ_PUBLIC_KEY_SIZE);
    core->identity_changed = true;
    return true;
}

bool kz_pins_is_marked(const struct kz_core *core)
{
    return kz_pins_find(core, core->options.id) != NULL;
}

void kz_pins_mark(struct kz_core *core)
{
    struct kz_identity *identity = &core->identity;
    if (kz_pins_is_marked(core) || identity->peer_count == KZ_MEMBERS_MAX) return;

    struct kz_pinned_peer *slot = &identity->peers[identity->peer_count++];
    slot->id = core->options.id;
    memcpy(slot->incarnation, identity->incarnation, KZ_ID_SIZE);
    core->identity_changed = true;
}

void kz_pins_invalidate_mark(struct kz_core *core)
{
    struct kz_identity *identity = &core->identity;
    kz_pins_mark(core);
    const struct kz_pinned_peer *mark = kz_pins_find(core, core->options.id);
    if (mark != NULL) memset(identity->peers[mark - identity->peers].incarnation, 0, KZ_ID_SIZE);
    core->identity_changed = true;
}
