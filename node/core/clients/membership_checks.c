/* SPDX-License-Identifier: Apache-2.0 */
/* The checks of this file return false once they have written the verdict, and true when nothing is
 * against the change so far. */
#include "node/core/clients/membership_checks.h"

#include "node/core/ledger/leader_preference.h"
#include "node/core/limits.h"
#include "node/core/peers/members.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define CANDIDATE_MS 10000 /* a node that is to be added is dialed, since it was last asked for */

typedef unsigned long long number;

/* A change that is being judged. */
struct question {
    struct kz_core *core;
    const struct kz_change *change;
    const struct kz_membership_fields *present;
    const struct kz_member *member; /* of `present`, whom the change is about; NULL: it is none */
    const struct kz_peer *peer;     /* the same node; NULL: it was not met */
    struct kz_membership_check_result *out;
};

/* Writes the verdict that REASON is against the change. Returns: false. */
__attribute__((format(printf, 3, 4))) static bool
object(const struct question *it, enum kz_reason reason, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(it->out->sentence, sizeof(it->out->sentence), format, arguments);
    va_end(arguments);
    it->out->reason = reason;
    return false;
}

/* Returns: the next membership, which is the present one so far. */
static struct kz_membership_fields *append(const struct question *it)
{
    it->out->next = *it->present;
    return &it->out->next;
}

/* Returns: whether MEMBER has the addresses of CHANGE already. */
static bool is_there(const struct kz_member *member, const struct kz_change *change)
{
    return kz_member_same_text(member->peer, change->peer) &&
           kz_member_same_text(member->client, change->client);
}

/* ---- New members ---- */

static bool check_number(const struct question *it)
{
    number next = it->core->id_max + 1;
    if (it->present->count == KZ_MEMBERS_MAX) {
        return object(it, KZ_REASON_MEMBERS, "a cluster has at most %d members: remove one first",
                      KZ_MEMBERS_MAX);
    }
    if (it->change->node < next) {
        return object(it, KZ_REASON_MEMBERS,
                      "a new node's number is above all that were ever given, so at least %llu",
                      next);
    }
    if (it->change->node >= next + KZ_IDS_AHEAD_MAX) {
        return object(it, KZ_REASON_MEMBERS,
                      "a new node's number is one of the next %d: %llu to %llu", KZ_IDS_AHEAD_MAX,
                      next, next + KZ_IDS_AHEAD_MAX - 1);
    }
    return true;
}

static bool refuse_as_taken(const struct question *it, const struct kz_member *member,
                            const char *hint)
{
    return object(it, KZ_REASON_MEMBERS,
                  "node %llu is a member already, at %.*s (peers) and %.*s (clients)%s",
                  (number)member->id, (int)member->peer.size, member->peer.bytes,
                  (int)member->client.size, member->client.bytes, hint);
}

/* No other member may have one of the addresses. */
static bool check_addresses(const struct question *it)
{
    char hint[64] = "";
    for (unsigned i = 0; i < it->present->count; i++) {
        const struct kz_member *other = &it->present->members[i];
        if (other == it->member) continue;
        if (!kz_member_same_text(other->peer, it->change->peer) &&
            !kz_member_same_text(other->client, it->change->client))
            continue;
        if (it->change->what == KZ_CHANGE_ADD)
            snprintf(hint, sizeof(hint), "; if it is lost, add: --replaces %llu",
                     (number)other->id);
        return refuse_as_taken(it, other, hint);
    }
    return true;
}

/* A host name is taken once each member can look it up. That was so if one is there already. */
static bool check_name(const struct question *it)
{
    const struct kz_text name = it->change->peer;
    if (!kz_member_has_name(name)) return true;
    for (unsigned i = 0; i < it->present->count; i++)
        if (kz_member_has_name(it->present->members[i].peer)) return true;

    for (unsigned i = 0; i < it->present->count; i++) {
        uint64_t id = it->present->members[i].id;
        const struct kz_peer *peer = kz_peers_find(it->core, id);
        uint32_t version = peer != NULL ? peer->state.version : 0;
        if (id == it->core->options.id || version >= KZ_PEER_VERSION_WITH_NAMES) continue;
        return object(it, KZ_REASON_MEMBERS,
                      "%.*s is a host name, and node %llu %s: install the new program there and "
                      "start it, or give an IP address",
                      (int)name.size, name.bytes, (number)id,
                      version > 0 ? "has an older program that knows none"
                                  : "was not heard from yet");
    }
    return true;
}

/* Gives STANDBY the key of who answers at its address, which is dialed for some time. */
static bool find_key(const struct question *it, struct kz_member *standby)
{
    struct kz_core *core = it->core;
    const struct kz_change *change = it->change;
    const struct kz_member *dialed = kz_member_find(&core->dialed.fields, change->node);
    if (core->candidate == change->node && dialed != NULL && is_there(dialed, change) &&
        it->peer != NULL && it->peer->dialed != NULL) {
        memcpy(standby->key, it->peer->dialed->key, KZ_PUBLIC_KEY_SIZE);
        return true;
    }
    kz_members_dial_candidate(core, standby, CANDIDATE_MS);
    if (change->what == KZ_CHANGE_FIND) {
        return object(it, KZ_REASON_BEHIND,
                      "nobody answers at %.*s yet: start node %llu there with --join",
                      (int)change->peer.size, change->peer.bytes, (number)change->node);
    }
    return object(it, KZ_REASON_BEHIND,
                  "nobody answers at %.*s yet: start node %llu there with --join, or give its key: "
                  "%llu=%.*s#KEY",
                  (int)change->peer.size, change->peer.bytes, (number)change->node,
                  (number)change->node, (int)change->peer.size, change->peer.bytes);
}

/* Who answers there may be a member, by another name of its machine. */
static bool check_key(const struct question *it, const uint8_t key[static KZ_PUBLIC_KEY_SIZE])
{
    const struct kz_change *change = it->change;
    for (unsigned i = 0; i < it->present->count; i++) {
        const struct kz_member *other = &it->present->members[i];
        if (memcmp(other->key, key, KZ_PUBLIC_KEY_SIZE) != 0) continue;
        return object(it, KZ_REASON_MEMBERS, "node %llu answers at %.*s, and is a member already",
                      (number)other->id, (int)change->peer.size, change->peer.bytes);
    }
    if (!kz_member_is_key(change->key) || memcmp(change->key, key, KZ_PUBLIC_KEY_SIZE) == 0)
        return true;
    return object(it, KZ_REASON_MEMBERS,
                  "who answers at %.*s has another key than the one that was given",
                  (int)change->peer.size, change->peer.bytes);
}

/* ADD, and FIND, which asks for the same and changes nothing. */
static void add(const struct question *it)
{
    const struct kz_change *change = it->change;
    bool finds = change->what == KZ_CHANGE_FIND;
    struct kz_member standby = {
        .id = change->node, .role = KZ_STANDBY, .peer = change->peer, .client = change->client};

    if (!check_number(it)) return;
    if (!finds && !check_addresses(it)) return; /* the lost node may have them */
    if (!check_name(it)) return;
    if (finds || !kz_member_is_key(change->key)) {
        if (!find_key(it, &standby)) return;
        if (!check_key(it, standby.key) || finds) return;
    } else {
        memcpy(standby.key, change->key, KZ_PUBLIC_KEY_SIZE);
    }
    struct kz_membership_fields *next = append(it);
    next->members[next->count++] = standby;
}

/* ---- Present members ---- */

/* The member is to be added again. Its directory was lost if another key answers at its address, or
 * is to be added there. */
static void add_again(const struct question *it)
{
    const struct kz_member *member = it->member;
    bool is_given = kz_member_is_key(it->change->key) && kz_member_is_key(member->key) &&
                    memcmp(it->change->key, member->key, KZ_PUBLIC_KEY_SIZE) != 0;
    number next = kz_members_next_id(it->core);
    if (!is_there(member, it->change))
        refuse_as_taken(it, member, "; `kezek member update` changes that");
    else if (is_given || (it->peer != NULL && it->peer->has_other_key))
        object(it, KZ_REASON_MEMBERS,
               "node %llu's directory was lost: start it empty, with --id %llu --join, then "
               "type: kezek member add %llu=… --client … --replaces %llu",
               (number)member->id, next, next, (number)member->id);
}

/* There may be one voter more or fewer once a checkpoint names the members as they are (README.md,
 * "Checkpoints"). A cluster that gets none can be repaired after a while. */
static bool check_signed(const struct question *it)
{
    const struct kz_core *core = it->core;
    struct kz_changes *changes = &it->core->changes;
    uint64_t last = kz_driver_membership_index(core->driver);
    if (kz_digests_last(core->agreement.digests) >= last) return true;

    if (changes->unsigned_index != last) changes->unsigned_ms = core->now_ms;
    changes->unsigned_index = last;
    if (core->now_ms >= changes->unsigned_ms + KZ_LOST_POINT_MS) return true;
    return object(it, KZ_REASON_CHANGING,
                  "a majority of the voters has yet to sign the last change, entry %llu: try again "
                  "in some seconds; after a minute it is done without",
                  (number)last);
}

/* The majority may need the new voter at once, so it has to be there and have room. */
static void promote(const struct question *it)
{
    const struct kz_driver *driver = it->core->driver;
    uint64_t id = it->member->id;
    if (it->member->role == KZ_VOTER) return;
    if (!kz_driver_has_caught_up(driver, id))
        object(it, KZ_REASON_BEHIND, "node %llu has %llu of %llu entries", (number)id,
               (number)kz_driver_match(driver, id), (number)kz_driver_last_index(driver));
    else if (!kz_peers_is_connected(it->core, id))
        object(it, KZ_REASON_BEHIND, "node %llu is not connected: start it first", (number)id);
    else if (it->peer->state.disk_full)
        object(it, KZ_REASON_DISK_FULL, "node %llu's disk is full: make room there first",
               (number)id);
    else if (check_signed(it))
        append(it)->members[it->member - it->present->members].role = KZ_VOTER;
}

/* The voters without the member. */
struct others {
    unsigned able; /* they are connected and have room */
    uint64_t away; /* one that is not connected, 0: none */
    uint64_t full; /* one whose disk is full, 0: none */
};

static struct others count_others(const struct question *it)
{
    struct others others = {0};
    for (unsigned i = 0; i < it->present->count; i++) {
        const struct kz_member *other = &it->present->members[i];
        const struct kz_peer *peer = kz_peers_find(it->core, other->id);
        if (other == it->member || other->role != KZ_VOTER) continue;
        if (!kz_peers_is_connected(it->core, other->id))
            others.away = other->id;
        else if (peer != NULL && peer->state.disk_full)
            others.full = other->id;
        else
            others.able++;
    }
    return others;
}

/* Without the member, a voter, a majority has to be there and have room: else the removal would be
 * the last entry, or not even that. */
static bool check_majority(const struct question *it)
{
    const struct others others = count_others(it);
    number id = it->member->id;
    if (others.able >= (kz_member_voters(it->present) - 1) / 2 + 1) return true;
    if (others.full != 0) {
        return object(it, KZ_REASON_DISK_FULL,
                      "without node %llu nothing could be written, as node %llu's disk is full: "
                      "make room there first",
                      id, (number)others.full);
    }
    return object(it, KZ_REASON_BEHIND,
                  "without node %llu nothing could be written, as node %llu is not connected: "
                  "start that one first",
                  id, (number)others.away);
}

static void take_out(const struct question *it)
{
    struct kz_core *core = it->core;
    const struct kz_member *member = it->member;
    if (member->role == KZ_VOTER) {
        if (kz_member_voters(it->present) == 1) {
            object(it, KZ_REASON_MEMBERS,
                   "node %llu is the only voter: add and promote another first",
                   (number)member->id);
            return;
        }
        if (!check_signed(it) || !check_majority(it)) return;
    }
    if (member->id == core->options.id) { /* a leader is removed by its successor */
        kz_driver_transfer(core->driver, core->now_ms, kz_leader_preference_find(core));
        object(it, KZ_REASON_NO_LEADER, "%s", "");
        return;
    }
    struct kz_membership_fields *next = append(it);
    next->count--;
    for (unsigned i = (unsigned)(member - it->present->members); i < next->count; i++)
        next->members[i] = it->present->members[i + 1];
}

/* A mistyped address of the member, a voter, must not be the last entry. So the others have to be
 * enough without it, unless it says itself that it is there. */
static bool check_reach(const struct question *it)
{
    const struct kz_member *member = it->member;
    struct kz_text own =
        member->id == it->core->options.id ? it->core->options.self.peer : member->peer;
    if (it->peer != NULL && it->peer->peer.size > 0) own = it->peer->peer;
    unsigned voters = kz_member_voters(it->present);
    if (member->role != KZ_VOTER || voters == 1 || kz_member_same_text(own, it->change->peer) ||
        kz_member_same_text(member->peer, it->change->peer) || count_others(it).able > voters / 2)
        return true;
    return object(it, KZ_REASON_MEMBERS,
                  "without node %llu nothing could be written, and it says that it is at %.*s. If "
                  "it moves, write the new address below [cluster] on every machine first, and "
                  "restart the nodes",
                  (number)member->id, (int)own.size, own.bytes);
}

static void update(const struct question *it)
{
    if (is_there(it->member, it->change)) return;
    if (!check_addresses(it) || !check_name(it) || !check_reach(it)) return;
    struct kz_member *moved = &append(it)->members[it->member - it->present->members];
    moved->peer = it->change->peer;
    moved->client = it->change->client;
}

#define GIVES_BACK "node %llu would give the lead back at once: "

static void move_leader(const struct question *it)
{
    const struct kz_peer_state *own = &it->core->own;
    number id = it->member->id;

    if (id == it->core->options.id) return;
    if (it->member->role != KZ_VOTER)
        object(it, KZ_REASON_MEMBERS, "node %llu does not vote: promote it first", id);
    else if (!kz_peers_is_connected(it->core, id))
        object(it, KZ_REASON_BEHIND, "node %llu is not connected", id);
    else if (it->peer->state.disk_full && !own->disk_full)
        object(it, KZ_REASON_DISK_FULL, GIVES_BACK "its disk is full", id);
    else if (it->peer->state.memory_full && !own->memory_full)
        object(it, KZ_REASON_MEMORY_FULL, GIVES_BACK "its memory is full", id);
    else if (it->peer->state.lead == KZ_LEAD_NEVER && it->core->options.lead != KZ_LEAD_NEVER)
        object(it, KZ_REASON_MEMBERS, GIVES_BACK "it has lead = never in its kezekd.conf", id);
}

void kz_membership_check(struct kz_core *core, const struct kz_change *change,
                         struct kz_membership_check_result *out_verdict)
{
    const struct kz_membership_fields *present = kz_driver_membership(core->driver);
    const struct kz_member *member = kz_member_find(present, change->node);
    const struct kz_peer *peer = kz_peers_find(core, change->node);
    const struct question it = {core, change, present, member, peer, out_verdict};
    bool adds = change->what == KZ_CHANGE_ADD || change->what == KZ_CHANGE_FIND;
    *out_verdict = (struct kz_membership_check_result){.reason = KZ_REASON_NONE};
    if (it.member == NULL) {
        if (adds)
            add(&it);
        else if (change->what != KZ_CHANGE_REMOVE)
            object(&it, KZ_REASON_NO_MEMBER, "%s", "");
        return;
    }
    switch (change->what) {
    case KZ_CHANGE_ADD:
    case KZ_CHANGE_FIND: add_again(&it); break;
    case KZ_CHANGE_PROMOTE: promote(&it); break;
    case KZ_CHANGE_REMOVE: take_out(&it); break;
    case KZ_CHANGE_UPDATE: update(&it); break;
    case KZ_CHANGE_LEADER: move_leader(&it); break;
    default: KZ_ASSERT(false);
    }
}
