/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the applied membership, computes the list of nodes to dial, and builds hints for
 * operators. */
#include "node/core/peers/membership_view.h"

#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"

#include <stdio.h>

void kz_members_copy(struct kz_members *out, const struct kz_membership_fields *members)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_entry entry = {.type = KZ_MEMBERSHIP, .membership = *members};
    out->record_size = kz_record_encode(&entry, record, sizeof(record));
    memcpy(out->record, record, out->record_size);

    enum kz_status status = kz_record_decode(out->record, out->record_size, &entry);
    KZ_ASSERT(out->record_size > 0 && status == KZ_OK); /* Even the largest membership fits. */
    out->fields = entry.membership;
}

const struct kz_membership_fields *kz_core_members(const struct kz_core *core)
{
    if (core->phase == KZ_RUNNING) {
        const struct kz_membership_fields *members = kz_driver_membership(core->driver);
        if (members->count > 0) return members;
    }
    return &core->members.fields;
}

static void add_if_missing(struct kz_membership_fields *out, const struct kz_member *member)
{
    if (out->count < KZ_MEMBERS_MAX && kz_member_find(out, member->id) == NULL)
        out->members[out->count++] = *member;
}

static void add_missing(struct kz_membership_fields *out,
                        const struct kz_membership_fields *members)
{
    for (unsigned i = 0; i < members->count; i++)
        add_if_missing(out, &members->members[i]);
}

void kz_members_known(const struct kz_core *core, struct kz_membership_fields *out)
{
    *out = *kz_core_members(core);
    add_missing(out, &core->members.fields);
}

static void raise_to_members(uint64_t *id_max, const struct kz_membership_fields *members)
{
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].id > *id_max) *id_max = members->members[i].id;
    }
}

void kz_members_on_applied(struct kz_core *core, uint64_t index,
                           const struct kz_membership_fields *members)
{
    core->members_index = index;
    kz_members_copy(&core->members, members);
    raise_to_members(&core->id_max, members);
    if (kz_member_find(members, core->candidate) != NULL) core->candidate = 0;
}

/* ---- The nodes to dial ---- */

static bool are_same(const struct kz_membership_fields *a, const struct kz_membership_fields *b)
{
    if (a->count != b->count) return false;
    for (unsigned i = 0; i < a->count; i++)
        if (!kz_member_equals(&a->members[i], &b->members[i])) return false;
    return true;
}

/* Sets the list of nodes to dial. This runs in every step, so it avoids the copy if the list is
 * unchanged. */
static void dial(struct kz_core *core, const struct kz_membership_fields *members)
{
    if (are_same(members, &core->dialed.fields)) return;

    kz_members_copy(&core->dialed, members);
    core->dial_changed = true;
}

void kz_members_on_reported(struct kz_core *core, uint64_t index,
                            const struct kz_membership_fields *members)
{
    if (members->count == 0 || index <= core->members_index ||
        index <= core->reported_members_index)
        return;

    struct kz_membership_fields next = *members;
    add_missing(&next, &core->dialed.fields);
    core->reported_members_index = index;
    dial(core, &next);
}

void kz_members_dial_candidate(struct kz_core *core, const struct kz_member *member,
                               uint64_t duration_ms)
{
    struct kz_membership_fields next;
    kz_members_known(core, &next);
    add_if_missing(&next, member);
    core->candidate = member->id;
    core->candidate_until_ms = core->now_ms + duration_ms;
    dial(core, &next);
}

void kz_members_update_dialed(struct kz_core *core)
{
    struct kz_membership_fields next = core->dialed.fields;
    if (core->phase != KZ_RUNNING || kz_core_members(core)->count == 0) return;

    if (core->now_ms >= core->candidate_until_ms) core->candidate = 0;
    const struct kz_member *candidate = kz_member_find(&core->dialed.fields, core->candidate);
    if (core->reported_members_index > core->members_index) {
        add_missing(&next, kz_core_members(core));
    } else {
        kz_members_known(core, &next);
        if (candidate != NULL) add_if_missing(&next, candidate);
    }
    dial(core, &next);
}

/* ---- Node ids and hints ---- */

uint64_t kz_members_next_id(const struct kz_core *core)
{
    uint64_t id_max = core->id_max > core->options.id ? core->id_max : core->options.id;
    raise_to_members(&id_max, kz_core_members(core));
    raise_to_members(&id_max, &core->options.initial_members);
    for (unsigned i = 0; i < core->identity.peer_count; i++) {
        if (core->identity.peers[i].id > id_max) id_max = core->identity.peers[i].id;
    }
    return id_max + 1;
}

struct kz_members_hint kz_members_hint(const struct kz_core *core, uint64_t id, struct kz_text peer,
                                       struct kz_text client)
{
    struct kz_members_hint hint = {""};
    kz_replacement_hint("", core->identity.cluster, id, kz_members_next_id(core), peer, client,
                        hint.text);
    return hint;
}

struct kz_members_hint kz_members_own_hint(const struct kz_core *core)
{
    const struct kz_member *self = &core->options.self;
    struct kz_members_hint hint = {KZ_LOST_LEDGER_ADVICE};
    if (core->options.join || core->dialed.fields.count > 1) {
        kz_replacement_hint(KZ_KEEP_ADVICE, core->identity.cluster, core->options.id,
                            kz_members_next_id(core), self->peer, self->client, hint.text);
    }
    return hint;
}

void kz_members_address_mismatch(const struct kz_core *core, char out[static KZ_ELSEWHERE_SIZE])
{
    const struct kz_member *own = &core->options.self;
    const struct kz_member *known = kz_member_find(kz_core_members(core), core->options.id);
    out[0] = '\0';
    if (known == NULL) return;
    /* A restored ledger lists no client addresses, because the nodes learn them from each other's
     * hello messages. A missing client address therefore counts as a match. */
    const struct kz_text client = known->client.size > 0 ? known->client : own->client;
    if (kz_member_same_text(known->peer, own->peer) && kz_member_same_text(client, own->client))
        return;
    snprintf(out, KZ_ELSEWHERE_SIZE,
             "the ledger lists this node at %.*s and %.*s, but it listens at %.*s and %.*s; run: "
             "kezek member update %llu=%.*s --client %.*s",
             (int)known->peer.size, known->peer.bytes, (int)client.size, client.bytes,
             (int)own->peer.size, own->peer.bytes, (int)own->client.size, own->client.bytes,
             (unsigned long long)own->id, (int)own->peer.size, own->peer.bytes,
             (int)own->client.size, own->client.bytes);
}
