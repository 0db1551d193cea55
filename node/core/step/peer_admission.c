/* SPDX-License-Identifier: Apache-2.0 */
/* Which nodes may be heard. A hello is taken if both nodes are set up for one cluster, if the
 * directory behind the other's id is the one that is pinned here or may be pinned now
 * (identity_pins.h), and if it is no older copy of itself (identity_pins.h):
 *
 *   we are empty        any empty node with the same --cluster list; any node with a ledger, but
 *                       if --cluster names keys, only their owners and whom they have told of
 *   we have a ledger    a known member (members.h), unless it is a voter with an empty disk that we
 *                       never met; and a member by a newer membership than ours, of which a peer
 *                       has told (its hello has it) or an operator (--cluster 5=ADDRESS#KEY)
 *
 * The speaker must have the key of the node that it says it is (identity_pins.h).
 *
 * Invariant: a pin is durable before anything is said to its node, since the identity file is
 * written before a step's frames are sent. */
#include "node/core/step/peer_admission.h"

#include "node/core/ledger/bootstrap.h"
#include "node/core/ledger/extent.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/log_events.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/identity_pins.h"
#include "node/core/peers/links.h"
#include "node/core/peers/members.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/checksum.h"
#include "statemachine/base/hex.h"

#include <string.h>

#define REMOVED_MS 1000 /* from the first peer that says so: a late one may be behind */
#define GREET_MS   200  /* between two hellos: under load each differs, and far links are narrow */

/* ---- Hellos of others ---- */

/* Returns: whether the two are set up for one cluster; else LINK was refused. */
static bool matches(struct kz_core *core, struct kz_link_state *link,
                    const struct kz_peer_hello *hello)
{
    unsigned long long own = core->options.id;
    unsigned long long other = hello->id;
    if (memcmp(hello->cluster, core->identity.cluster, KZ_ID_SIZE) != 0) {
        char ours[2 * KZ_ID_SIZE + 1];
        char theirs[2 * KZ_ID_SIZE + 1];
        return kz_peers_refuse(core, link, KZ_REFUSED_MISMATCH,
                               "node %llu belongs to cluster %s, node %llu to cluster %s", own,
                               kz_hex_write(core->identity.cluster, KZ_ID_SIZE, ours), other,
                               kz_hex_write(hello->cluster, KZ_ID_SIZE, theirs));
    }
    if (hello->id == core->options.id || hello->to != core->options.id) {
        return kz_peers_refuse(
            core, link, KZ_REFUSED_MISMATCH,
            "node %llu was dialed as node %llu by node %llu: an id or an address is "
            "given twice, or they are mixed up",
            own, (unsigned long long)hello->to, other);
    }
    return true;
}

/* Two empty nodes met. Returns: whether they found the same cluster; else LINK was refused. */
static bool lists_match(struct kz_core *core, struct kz_link_state *link,
                        const struct kz_peer_hello *hello)
{
    uint8_t list[KZ_ID_SIZE];
    kz_bootstrap_list_hash(core, list);
    const struct kz_member *member = kz_member_find(&core->options.first, hello->id);
    if (member != NULL && memcmp(hello->list, list, KZ_ID_SIZE) == 0) return true;

    return kz_peers_refuse(
        core, link, KZ_REFUSED_MISMATCH,
        "nodes %llu and %llu are both empty and were given different --cluster lists: "
        "a first start needs the same list on every node",
        (unsigned long long)core->options.id, (unsigned long long)hello->id);
}

static struct kz_members_hint hint_of(const struct kz_core *core, const struct kz_peer_hello *hello)
{
    return kz_members_hint(core, hello->id, hello->peer, hello->client);
}

static bool names_key(const struct kz_membership_fields *members, uint64_t id)
{
    const struct kz_member *member = kz_member_find(members, id);
    return member != NULL && kz_member_is_key(member->key);
}

/* Returns: whether a peer that was heard, or an operator, says that node ID was added since the
 * last membership that is applied here, and names its key. */
static bool is_vouched(const struct kz_core *core, uint64_t id)
{
    if (id <= core->id_max) return false; /* it was removed, and its key with it */
    return names_key(&core->dialed.fields, id) || names_key(&core->options.first, id);
}

/* The peer knows a newer membership, and nobody else has told of it yet. Returns: false. */
static bool refuse_unknown(struct kz_core *core, struct kz_link_state *link,
                           const struct kz_peer_hello *hello)
{
    unsigned long long own = core->options.id;
    unsigned long long other = hello->id;
    kz_core_notice(
        core, KZ_LEVEL_WARNING,
        "peer_unknown peer=%llu hint=\"it says that it was added since node %llu was last "
        "here; unless a member whom node %llu knows says so too, start node %llu with "
        "--cluster %llu=%.*s#KEY, the key being that of node %llu\"",
        other, own, own, own, other, (int)hello->peer.size, hello->peer.bytes, other);
    return kz_peers_refuse(core, link, KZ_REFUSED_STARTING, "node %llu does not know node %llu yet",
                           own, other);
}

/* Returns: whether the peer is one of our last members, with a ledger and a known key. A node that
 * starts may need its answer about a damaged entry, even if the two never met. */
static bool may_help(const struct kz_core *core, const struct kz_peer_hello *hello)
{
    return !hello->state.empty && names_key(&core->dialed.fields, hello->id) &&
           kz_pins_key(core, hello->id) != NULL;
}

/* We have a ledger. Returns: whether its membership lets the peer be heard. */
static bool is_admitted(struct kz_core *core, struct kz_link_state *link,
                        const struct kz_peer_hello *hello, bool pinned)
{
    if (core->phase == KZ_REPLAYING) {
        return pinned || may_help(core, hello) ||
               kz_peers_refuse(core, link, KZ_REFUSED_STARTING, "the node is starting");
    }

    struct kz_membership_fields members;
    kz_members_known(core, &members);
    const struct kz_member *member = kz_member_find(&members, hello->id);
    bool is_stranger = member == NULL && members.count > 0;
    if (is_stranger && hello->members_index > core->members_index)
        return is_vouched(core, hello->id) || refuse_unknown(core, link, hello);
    if (is_stranger && pinned) return kz_peers_refuse_removed(core, link); /* it was met before */
    if (is_stranger) {
        unsigned long long other = hello->id;
        return kz_peers_refuse(
            core, link, KZ_REFUSED_NOT_MEMBER,
            "node %llu is no member of the cluster yet: type: kezek member add %llu=%.*s "
            "--client %.*s",
            other, other, (int)hello->peer.size, hello->peer.bytes, (int)hello->client.size,
            hello->client.bytes);
    }
    if (hello->state.empty && !pinned && member != NULL && member->role == KZ_VOTER) {
        return kz_peers_refuse(
            core, link, KZ_REFUSED_LOST,
            "node %llu is a voter and its directory is empty: it must not vote again "
            "under this id; %s",
            (unsigned long long)hello->id, hint_of(core, hello).text);
    }
    return true;
}

struct kz_durable kz_peer_admission_heard_of(const struct kz_core *core, const struct kz_peer *peer)
{
    struct kz_durable heard = peer->state.durable;
    if (core->phase != KZ_RUNNING) return heard;
    uint64_t term = kz_driver_term(core->driver);
    uint64_t acknowledged = kz_driver_match(core->driver, peer->id);
    if (kz_driver_term_at(core->driver, acknowledged) != term || heard.term > term) return heard;
    if (heard.term < term) heard = (struct kz_durable){.term = term};
    if (heard.index < acknowledged) heard.index = acknowledged;
    return heard;
}

/* Keeps what the peers acknowledged to this leader, for when it leads no more. */
static void remember(struct kz_core *core)
{
    if (core->role != KZ_LEADER) return;
    for (uint32_t i = 0; i < core->peer_count; i++)
        core->peers[i].state.durable = kz_peer_admission_heard_of(core, &core->peers[i]);
}

/* Returns: whether the peer's disk holds all that it said; else LINK was refused. */
static bool holds_its_word(struct kz_core *core, struct kz_link_state *link,
                           const struct kz_peer_hello *hello)
{
    const struct kz_peer *peer = kz_peers_find(core, hello->id);
    if (peer == NULL) return true;
    const struct kz_durable *now = &hello->state.durable;
    const struct kz_durable heard = kz_peer_admission_heard_of(core, peer);
    if (!kz_durable_has_fallen(now, &heard)) return true;

    return kz_peers_refuse(
        core, link, KZ_REFUSED_OLDER,
        "node %llu stood at term %llu, vote %llu, entry %llu and comes back with term %llu, vote "
        "%llu, entry %llu: an older copy of its directory was put back, and must not vote: %s",
        (unsigned long long)hello->id, (unsigned long long)heard.term,
        (unsigned long long)heard.voted_for, (unsigned long long)heard.index,
        (unsigned long long)now->term, (unsigned long long)now->voted_for,
        (unsigned long long)now->index, hint_of(core, hello).text);
}

/* We are empty, and the peer has a ledger. Returns: whether it may be ours; else it was refused. */
static bool may_teach(struct kz_core *core, struct kz_link_state *link,
                      const struct kz_peer_hello *hello, bool pinned)
{
    bool names_keys = false;
    for (unsigned i = 0; i < core->options.first.count; i++) {
        const struct kz_member *member = &core->options.first.members[i];
        names_keys |= member->id != core->options.id && kz_member_is_key(member->key);
    }
    if (!names_keys || pinned || is_vouched(core, hello->id)) return true;
    return refuse_unknown(core, link, hello);
}

static bool may_be_heard(struct kz_core *core, struct kz_link_state *link,
                         const struct kz_peer_hello *hello)
{
    char why[KZ_PINS_WHY_SIZE];
    if (!matches(core, link, hello)) return false;
    const struct kz_pinned_peer *pinned = kz_pins_find(core, hello->id);
    if (pinned != NULL && memcmp(pinned->incarnation, hello->incarnation, KZ_ID_SIZE) != 0) {
        return kz_peers_refuse(
            core, link, KZ_REFUSED_LOST,
            "node %llu is known here with another directory. Is --data right, and its "
            "disk mounted? If it is lost, %s",
            (unsigned long long)hello->id, hint_of(core, hello).text);
    }
    /* A node that lost its directory has a new key too. It was told above what to do. */
    if (!kz_pins_match(core, hello->id, link->key, why))
        return kz_peers_refuse(core, link, KZ_REFUSED_MISMATCH, "%s", why);
    if (!holds_its_word(core, link, hello)) return false;
    if (core->phase == KZ_BOOTSTRAPPING || core->phase == KZ_STORING)
        return hello->state.empty ? lists_match(core, link, hello)
                                  : may_teach(core, link, hello, pinned != NULL);
    return is_admitted(core, link, hello, pinned != NULL);
}

/* We are empty, and a node with a ledger spoke to us. If it knows this id with another directory,
 * we must not vote. Its refusal would come too late: the first entry may follow this hello. */
static void check_known(struct kz_core *core, const struct kz_peer_hello *hello)
{
    if (core->phase != KZ_BOOTSTRAPPING || hello->state.empty || !kz_has_request(hello->known))
        return;
    if (memcmp(hello->known, core->identity.incarnation, KZ_ID_SIZE) == 0) return;
    kz_core_halt(core, KZ_MISMATCH,
                 "node %llu has a ledger, and knows node %llu with another directory than this "
                 "empty one. Is --data right, and its disk mounted? If it is lost, %s",
                 (unsigned long long)hello->id, (unsigned long long)core->options.id,
                 kz_members_own_hint(core).text);
}

static void take(struct kz_core *core, struct kz_link_state *link,
                 const struct kz_peer_hello *hello)
{
    struct kz_peer *peer = kz_peers_meet(core, hello->id);
    if (peer == NULL || !kz_pins_add(core, hello->id, hello->incarnation, link->key)) {
        kz_peers_refuse(core, link, KZ_REFUSED_MISMATCH, "node %llu knows %d other nodes already",
                        (unsigned long long)core->options.id, KZ_MEMBERS_MAX);
        return;
    }
    if (peer->accepted != link) {
        if (peer->accepted != NULL) kz_links_close(&core->links, peer->accepted);
        peer->accepted = link;
        peer->clock_asked_ms = 0;
        peer->reported.at = 0;
    }
    link->greeted = true;
    peer->state = hello->state;
    peer->first_due = hello->state.empty;
    peer->peer.bytes = memcpy(peer->addresses[0], hello->peer.bytes, hello->peer.size);
    peer->peer.size = hello->peer.size;
    peer->client.bytes = memcpy(peer->addresses[1], hello->client.bytes, hello->client.size);
    peer->client.size = hello->client.size;
    kz_members_on_told(core, hello->members_index, &hello->members);
    check_known(core, hello);
}

void kz_peer_admission_take(struct kz_core *core, struct kz_link_state *link,
                            const struct kz_frame *frame)
{
    struct kz_peer_hello hello;
    if (kz_peer_hello_decode(frame, &hello) != KZ_OK) {
        kz_peers_refuse(core, link, KZ_REFUSED_MALFORMED, "the hello is malformed");
    } else if (link->peer != 0 && link->peer != hello.id) {
        kz_peers_refuse(core, link, KZ_REFUSED_MALFORMED, "the hello changes the node's id");
    } else {
        link->peer = hello.id;
        if (may_be_heard(core, link, &hello)) take(core, link, &hello);
    }
}

/* ---- When others refuse ours ---- */

/* A peer says that this node was removed. While we have a leader, that peer is only behind. */
static void on_removed(struct kz_core *core, struct kz_text sentence)
{
    if (core->leader != 0 || core->removed_since_ms == 0) {
        core->removed_since_ms = core->leader != 0 ? 0 : core->now_ms;
    } else if (core->now_ms - core->removed_since_ms >= REMOVED_MS) {
        kz_core_halt(core, KZ_MISMATCH, "%.*s", (int)sentence.size, sentence.bytes);
    }
}

/* Returns: whether a majority of the voters says that this directory is an older copy. */
static bool is_older_by_majority(const struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    unsigned words = 0;
    for (uint32_t i = 0; i < core->peer_count; i++)
        words += core->peers[i].calls_us_older && kz_member_votes(members, core->peers[i].id);
    return words > kz_member_voters(members) / 2;
}

/* PEER says that this directory is an older copy of itself. The node must not vote then, so one
 * word ends the process. Only a majority's word ends the directory: a single peer may be faulty.
 * While the node starts, it first hears what the others say (startup_replay.c).
 *
 * A directory can not become older while its node runs. So a peer that took our hello earlier in
 * this process contradicts itself, and is not believed. */
static void on_called_older(struct kz_core *core, struct kz_peer *peer, struct kz_text sentence)
{
    if (peer->has_answered) {
        kz_core_notice(core, KZ_LEVEL_ERROR,
                       "peer_contradicts_itself peer=%llu hint=\"it took this node's hello before: "
                       "look at node %llu\" why=\"%.*s\"",
                       (unsigned long long)peer->id, (unsigned long long)peer->id,
                       (int)sentence.size, sentence.bytes);
        return;
    }
    peer->calls_us_older = true;
    if (is_older_by_majority(core)) kz_pins_spoil_mark(core);
    if (core->older.status == KZ_OK) {
        kz_error_set(&core->older, KZ_MISMATCH, "node %llu refuses this one: %.*s",
                     (unsigned long long)peer->id, (int)sentence.size, sentence.bytes);
    }
    if (core->phase != KZ_REPLAYING) kz_core_check(core, core->older.status, &core->older);
}

/* Only a node that was greeted on LINK can refuse us. Before that, it may be anybody (find_key()
 * in membership_checks.c). */
void kz_peer_admission_on_refused(struct kz_core *core, const struct kz_link_state *link,
                                  const struct kz_frame *frame)
{
    enum kz_refusal why;
    struct kz_text sentence;
    if (!link->greeted || kz_peer_refused_decode(frame, &why, &sentence) != KZ_OK) return;
    struct kz_peer *peer = kz_peers_find(core, link->peer);
    if (why == KZ_REFUSED_STARTING || peer == NULL) return;

    if (why == KZ_REFUSED_OLDER) {
        on_called_older(core, peer, sentence);
    } else if (why == KZ_REFUSED_LOST && kz_bootstrap_is_empty(core)) {
        kz_core_halt(core, KZ_MISMATCH, "node %llu refuses this one: %.*s",
                     (unsigned long long)link->peer, (int)sentence.size, sentence.bytes);
    } else {
        if (why == KZ_REFUSED_REMOVED) on_removed(core, sentence);
        kz_core_notice(core, KZ_LEVEL_ERROR, "refused_by peer=%llu why=\"%.*s\"",
                       (unsigned long long)link->peer, (int)sentence.size, sentence.bytes);
    }
}

/* ---- Our own ---- */

static struct kz_durable own_durable(const struct kz_core *core)
{
    struct kz_durable durable = {.term = core->vote.term, .voted_for = core->vote.voted_for};
    uint64_t stored =
        core->phase == KZ_RUNNING ? kz_driver_stored_index(core->driver) : kz_extent_last(core);
    if (kz_extent_term_at(core, stored) == durable.term) durable.index = stored;
    return durable;
}

/* Writes the hello for the peer ID as it would be now. */
static void make_hello(struct kz_core *core, uint64_t id, struct kz_writer *writer)
{
    struct kz_health health;
    kz_core_health(core, &health);
    struct kz_peer_hello hello = {
        .id = core->options.id,
        .to = id,
        .members_index = core->members_index,
        .state = core->own,
        .peer = core->options.self.peer,
        .client = core->options.self.client,
    };
    hello.state.durable = own_durable(core);
    hello.state.empty = kz_bootstrap_is_empty(core);
    hello.state.synchronized = core->clock.own.synchronized;
    hello.state.lead = health.ready ? core->options.lead : KZ_LEAD_NOT_NOW;
    hello.state.keeps_leader = kz_leader_preference_keeps_leader(core);
    hello.state.rules = (uint8_t)kz_rules_known();
    memcpy(hello.cluster, core->identity.cluster, KZ_ID_SIZE);
    memcpy(hello.incarnation, core->identity.incarnation, KZ_ID_SIZE);
    if (core->members_index > 0) hello.members = core->members.fields;
    kz_bootstrap_list_hash(core, hello.list);
    const struct kz_pinned_peer *pinned = kz_pins_find(core, id);
    if (pinned != NULL) memcpy(hello.known, pinned->incarnation, KZ_ID_SIZE);
    kz_peer_hello_encode(writer, &hello);
}

/* Sends our hello on the peer's link when it says something new. */
static void greet(struct kz_core *core, struct kz_peer *peer)
{
    uint8_t frame[KZ_PEER_HELLO_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    make_hello(core, peer->id, &writer);
    uint64_t hash = kz_checksum(frame, kz_writer_size(&writer));
    if (peer->dialed->greeted && peer->dialed->hello_hash == hash) return;

    peer->dialed->greeted = true;
    peer->dialed->hello_hash = hash;
    kz_peers_send(core, peer->id, frame, kz_writer_size(&writer));
}

/* Closes the links of nodes that were removed. */
static void dismiss_removed(struct kz_core *core)
{
    struct kz_membership_fields members;
    kz_members_known(core, &members);
    if (core->phase != KZ_RUNNING || members.count == 0) return;

    for (uint32_t i = 0; i < core->peer_count; i++) {
        struct kz_peer *peer = &core->peers[i];
        if (peer->accepted == NULL || is_vouched(core, peer->id)) continue;
        if (kz_member_find(&members, peer->id) == NULL)
            kz_peers_refuse_removed(core, peer->accepted);
    }
}

void kz_peer_admission_run(struct kz_core *core)
{
    bool is_due = core->phase != KZ_RUNNING || core->now_ms - core->greeted_ms >= GREET_MS;
    if (is_due) {
        core->greeted_ms = core->now_ms;
        dismiss_removed(core);
    }
    for (uint32_t i = 0; i < core->peer_count; i++) {
        struct kz_peer *peer = &core->peers[i];
        /* A node that is not a member yet was dialed for its key alone. */
        if (peer->dialed == NULL || peer->id == core->candidate) continue;
        uint64_t asked_ms = peer->clock_asked_ms;
        bool asks = asked_ms == 0 || core->now_ms - asked_ms >= KZ_CLOCK_PERIOD_MS;
        if (is_due || !peer->dialed->greeted) greet(core, peer);
        if (peer->first_due) kz_bootstrap_send_first_entry(core, peer);
        if (!asks) continue;
        kz_peers_send_pair(core, peer->id, KZ_PEER_CLOCK, (struct kz_peer_pair){core->now_ms, 0});
        peer->clock_asked_ms = core->now_ms > 0 ? core->now_ms : 1;
        kz_round_trip_asked(&peer->distance, core->now_ms, asked_ms == 0);
        kz_round_trip_evaluate(core, peer);
    }
    remember(core);
}
