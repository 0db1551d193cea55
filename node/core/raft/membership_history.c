/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the recent memberships in a linked list, newest first, and converts them for libraft. */
#include "node/core/raft/membership_history.h"

#include "node/core/raft/member_lookup.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

/* libraft cannot encode a configuration without servers, so this file builds that payload itself.
 * The payload has this size and format byte, and is otherwise zero. libraft decodes it as an empty
 * configuration. */
#define EMPTY_PAYLOAD_SIZE   16
#define EMPTY_PAYLOAD_FORMAT 1

static_assert((int)KZ_STANDBY == (int)RAFT_STANDBY && (int)KZ_VOTER == (int)RAFT_VOTER &&
                  (int)KZ_SPARE == (int)RAFT_SPARE,
              "member roles must equal libraft's");

/* ---- The list of memberships ---- */

static void drop_last(struct kz_memberships *memberships)
{
    struct kz_held_membership *last = memberships->last;
    memberships->last = last->older;
    free(last);
}

void kz_memberships_finish(struct kz_memberships *memberships)
{
    while (memberships->last != NULL)
        drop_last(memberships);
}

bool kz_memberships_append(struct kz_memberships *memberships, uint64_t index,
                           const uint8_t *record, size_t size)
{
    struct kz_held_membership *held = kz_alloc_zeroed(sizeof *held + size);
    struct kz_entry entry;

    held->record_size = size;
    memcpy(held->record, record, size);
    if (kz_record_decode(held->record, size, &entry) != KZ_OK || entry.type != KZ_MEMBERSHIP) {
        free(held);
        return false;
    }
    held->older = memberships->last;
    held->index = index;
    held->fields = entry.membership;
    memberships->last = held;
    return true;
}

bool kz_memberships_take(struct kz_memberships *memberships, const struct kz_batch *batch,
                         uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        uint32_t size;
        const uint8_t *record = kz_batch_record(batch, i, &size);
        if (kz_record_type(record) != KZ_MEMBERSHIP) continue;
        if (!kz_memberships_append(memberships, batch->first_index + i, record, size)) return false;
    }
    return true;
}

void kz_memberships_truncate(struct kz_memberships *memberships, uint64_t index)
{
    while (memberships->last != NULL && memberships->last->index >= index) {
        KZ_ASSERT(!memberships->last->is_committed);
        drop_last(memberships);
    }
}

const struct kz_held_membership *kz_memberships_commit(struct kz_memberships *memberships,
                                                       uint64_t commit)
{
    struct kz_held_membership *next = memberships->last;
    while (next != NULL && next->older != NULL && !next->older->is_committed)
        next = next->older;
    if (next == NULL || next->is_committed || next->index > commit) return NULL;

    free(next->older);
    next->older = NULL;
    next->is_committed = true;
    return next;
}

const struct kz_membership_fields *kz_memberships_last(const struct kz_memberships *memberships)
{
    static const struct kz_membership_fields none;
    return memberships->last != NULL ? &memberships->last->fields : &none;
}

/* ---- Conversion to libraft's configuration ---- */

/* Returns true if every member has a unique id and a unique peer address, and at least one member
 * is a voter. */
static bool is_usable(const struct kz_membership_fields *membership)
{
    for (unsigned i = 0; i < membership->count; i++) {
        const struct kz_member *member = &membership->members[i];
        if (member->id == 0 || member->peer.size == 0) return false;
        for (unsigned j = 0; j < i; j++) {
            if (membership->members[j].id == member->id) return false;
            if (kz_member_same_text(membership->members[j].peer, member->peer)) return false;
        }
    }
    return kz_member_voters(membership) > 0;
}

bool kz_membership_is_lone_voter(const struct kz_membership_fields *membership, uint64_t id)
{
    return is_usable(membership) && kz_member_voters(membership) == 1 &&
           kz_member_votes(membership, id);
}

struct raft_configuration kz_membership_configuration(const struct kz_membership_fields *membership)
{
    struct raft_configuration configuration;
    raft_configuration_init(&configuration);

    unsigned count = is_usable(membership) ? membership->count : 0;
    for (unsigned i = 0; i < count; i++) {
        const struct kz_member *member = &membership->members[i];
        char address[KZ_ADDRESS_SIZE_MAX + 1];
        memcpy(address, member->peer.bytes, member->peer.size);
        address[member->peer.size] = '\0';
        int failed = raft_configuration_add(&configuration, member->id, address, member->role);
        KZ_ASSERT(failed == 0);
    }
    return configuration;
}

struct raft_buffer kz_membership_payload(const struct kz_membership_fields *membership)
{
    struct raft_configuration configuration = kz_membership_configuration(membership);
    struct raft_buffer payload = {NULL, EMPTY_PAYLOAD_SIZE};

    if (configuration.n == 0) {
        payload.base = raft_calloc(1, EMPTY_PAYLOAD_SIZE);
        *(uint8_t *)payload.base = EMPTY_PAYLOAD_FORMAT;
    } else {
        int failed = raft_configuration_encode(&configuration, &payload);
        KZ_ASSERT(failed == 0);
    }
    raft_configuration_close(&configuration);
    return payload;
}
