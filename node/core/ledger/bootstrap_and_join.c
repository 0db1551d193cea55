/* SPDX-License-Identifier: Apache-2.0 */
/* The first start of a node, in which it bootstraps a cluster with the other nodes or joins one. A
 * node is "empty" if it has no ledger yet. There are three cases.
 *
 * If all nodes are empty, they bootstrap a new cluster:
 * 1. Each node waits for a hello with the same --cluster list from every other node in that list.
 * 2. It computes the first entry, which lists all members with their peer and client addresses. It
 *    puts the hash of that entry into its own hello.
 * 3. It waits until every other node has sent the same hash. It then durably stores term 1 without
 *    a vote, stores the entry, and starts Raft.
 *
 * If a peer already has a ledger, that peer must know this node's current data directory. If this
 * node is an initial member and the membership has never changed, the peer sends the first entry.
 * This node can then vote, which may be necessary to elect a leader. If this node is not an initial
 * member, or the membership has changed, it receives the whole ledger through Raft instead.
 *
 * A node that was started with --join waits until it has been added and the members connect to it.
 * Raft delivers the membership first, so the node does not vote before its own ledger says that it
 * is a voter.
 *
 * Once a node has stored an entry, it records that fact in its identity file (the "mark" in
 * identity_pins.h). From then on, it refuses to start without its ledger, term and vote. A failed
 * write can leave a node with entries but no mark. A node that has entries but has lost its term
 * therefore refuses to start even if the mark is missing.
 */
#include "node/core/ledger/bootstrap_and_join.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/peers/identity_pins.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>

/* The size of the in-memory cache of recent entries, from which followers and watching clients are
 * served. It holds about 50,000 applications, and a reader that is further behind is served from
 * the disk. Until the cache is full, every batch pays for page faults in fresh memory. */
#define CACHE_BYTES (UINT64_C(8) << 20)

bool kz_bootstrap_is_empty(const struct kz_core *core)
{
    return core->phase != KZ_REPLAYING && !kz_pins_is_marked(core);
}

/* Checks that this node's key is the one that the ledger or --cluster names for its id. */
static enum kz_status check_key(const struct kz_core *core, struct kz_error *error)
{
    char expected[2 * KZ_PUBLIC_KEY_SIZE + 1];
    char own[2 * KZ_PUBLIC_KEY_SIZE + 1];
    unsigned long long id = core->options.id;
    const uint8_t *key = kz_pins_key(core, core->options.id);
    if (key == NULL || memcmp(key, core->options.self.key, KZ_PUBLIC_KEY_SIZE) == 0) return KZ_OK;

    kz_hex_write(key, KZ_PUBLIC_KEY_SIZE, expected);
    kz_hex_write(core->options.self.key, KZ_PUBLIC_KEY_SIZE, own);
    return kz_error_set(error, KZ_MISMATCH,
                        "the cluster knows node %llu by the key %s, and the file `key` in its "
                        "directory has the key %s: put the correct file back. If it is "
                        "lost, " KZ_LOST_LEDGER_ADVICE,
                        id, expected, own);
}

enum kz_status kz_bootstrap_check(struct kz_core *core, struct kz_error *error)
{
    enum kz_status status = check_key(core, error);
    if (status != KZ_OK) return status;

    const struct kz_core_ledger *ledger = &core->options.ledger;
    const struct kz_pinned_peer *mark = kz_pins_find(core, core->options.id);
    unsigned long long id = core->options.id;
    if (mark == NULL && ledger->last_index == 0) return KZ_OK;

    const struct kz_members_hint hint = kz_members_own_hint(core);
    uint64_t last_term = ledger->run_count > 0 ? ledger->runs[ledger->run_count - 1].term : 0;
    if (mark != NULL && !kz_has_request(mark->incarnation)) {
        return kz_error_set(error, KZ_MISMATCH,
                            "the directory of node %llu was rolled back to an older copy, as its "
                            "peers detected: it must not vote again under this id; %s",
                            id, hint.text);
    }
    if (mark != NULL && memcmp(mark->incarnation, core->identity.incarnation, KZ_ID_SIZE) != 0) {
        return kz_error_set(error, KZ_MISMATCH,
                            "the identity file of node %llu mixes the data of two different nodes",
                            id);
    }
    if (ledger->last_index == 0) {
        return kz_error_set(error, KZ_MISMATCH,
                            "node %llu has lost its ledger: it must not vote again under "
                            "this id; %s",
                            id, hint.text);
    }
    if (core->vote.term < last_term) {
        return kz_error_set(
            error, KZ_MISMATCH,
            "node %llu lost its term and vote (stored: %llu, ledger: %llu): it must "
            "not vote again under this id; %s",
            id, (unsigned long long)core->vote.term, (unsigned long long)last_term, hint.text);
    }
    return KZ_OK;
}

/* ---- Starting Raft, and the callbacks of its driver (raft/driver.h) ---- */

static void sink_vote(void *context, const struct kz_vote *vote)
{
    struct kz_core *core = context;
    core->vote = *vote;
    core->vote_changed = true;
    /* This node's hello message contains its vote. Force a check for changed hello messages, so
     * that the peers learn the new vote at once. They remember it in order to detect a later
     * rollback of this node's disk (identity_pins.h). */
    core->hellos_checked_ms = 0;
}

static void sink_write(void *context, uint64_t drop_from, struct kz_batch *batch)
{
    kz_storage_write(context, drop_from, batch);
}

static void sink_send(void *context, uint64_t peer, const uint8_t *frame, size_t size)
{
    kz_peers_send(context, peer, frame, size);
}

static void sink_load(void *context, uint64_t first, uint32_t count_max, size_t size_max)
{
    const struct kz_pending_load load = {
        .purpose = KZ_LOAD_DRIVER,
        .request = {.first = first, .count_max = count_max, .size_max = size_max}};
    uint64_t ticket = kz_storage_load(context, &load);
    /* The request cannot fail: Raft has at most one disk read in progress for each peer, and enough
     * slots are reserved for those reads. */
    KZ_ASSERT(ticket != 0);
}

void kz_bootstrap_start_raft(struct kz_core *core, const struct kz_driver_start *start)
{
    const struct kz_driver_options options = {
        .id = core->options.id,
        .election_timeout_ms = core->options.election_timeout_ms,
        .heartbeat_ms = core->options.heartbeat_ms,
        .seed = core->options.seed,
        .cache_bytes = CACHE_BYTES,
        .sink = {core, sink_vote, sink_write, sink_send, sink_load},
    };
    struct kz_error error;
    core->driver = kz_driver_create(&options);
    if (start->last_index > 0) kz_pins_mark(core);
    core->phase = KZ_RUNNING;
    enum kz_status status = kz_driver_start(core->driver, core->now_ms, start, &error);
    kz_core_check(core, status, &error);
}

/* ---- Creating the first entry ---- */

static int compare_ids(const void *one, const void *other)
{
    const struct kz_member *a = one;
    const struct kz_member *b = other;
    return (a->id > b->id) - (a->id < b->id);
}

static void hash_members(const struct kz_membership_fields *members, uint8_t out[static KZ_ID_SIZE])
{
    struct kz_members copy;
    kz_members_copy(&copy, members);
    struct kz_hash128 hash = kz_hash128(copy.record, copy.record_size);
    kz_put_u64(out, hash.low);
    kz_put_u64(out + 8, hash.high);
}

void kz_bootstrap_list_hash(const struct kz_core *core, uint8_t out[static KZ_ID_SIZE])
{
    struct kz_membership_fields list = core->options.initial_members;
    memset(out, 0, KZ_ID_SIZE);
    if (list.count == 0) return;

    qsort(list.members, list.count, sizeof(list.members[0]), compare_ids);
    for (unsigned i = 0; i < list.count; i++) {
        list.members[i].role = KZ_VOTER;
        list.members[i].client = (struct kz_text){"", 0};
        memset(list.members[i].key, 0, KZ_PUBLIC_KEY_SIZE);
    }
    hash_members(&list, out);
}

/* Fills in the initial membership, which every node in --cluster computes identically. Returns true
 * if every other node in that list has connected to this one and has reported that it has no ledger
 * yet. */
static bool first_members(struct kz_core *core, struct kz_membership_fields *out)
{
    *out = core->options.initial_members;
    memcpy(out->cluster, core->identity.cluster, KZ_ID_SIZE);
    qsort(out->members, out->count, sizeof(out->members[0]), compare_ids);
    for (unsigned i = 0; i < out->count; i++) {
        struct kz_member *member = &out->members[i];
        member->role = KZ_VOTER;
        member->client = core->options.self.client;
        memcpy(member->key, core->options.self.key, KZ_PUBLIC_KEY_SIZE);
        if (member->id == core->options.id) continue;

        const struct kz_peer *peer = kz_peers_find(core, member->id);
        if (peer == NULL || peer->accepted == NULL || !peer->state.empty) return false;
        member->client = peer->client;
        memcpy(member->key, peer->accepted->key, KZ_PUBLIC_KEY_SIZE);
    }
    return true;
}

static void store_first_entry(struct kz_core *core, const struct kz_membership_fields *members)
{
    struct kz_members first;
    kz_members_copy(&first, members);
    struct kz_batch *batch = kz_batch_create(1, 1, KZ_ENTRY_PREFIX_SIZE + first.record_size);
    memcpy(kz_batch_add(batch, 1, (uint32_t)first.record_size), first.record, first.record_size);

    if (core->vote.term == 0) core->vote = (struct kz_vote){.term = 1, .voted_for = 0};
    core->vote_changed = true;
    core->phase = KZ_STORING;
    kz_storage_write(core, 0, batch);
    kz_batch_release(batch);
    kz_core_log(core, KZ_LEVEL_INFO, "founding members=%u", members->count);
}

static void log_waiting(struct kz_core *core)
{
    const struct kz_member *self = &core->options.self;
    if (core->is_join_logged) return;
    core->is_join_logged = true;
    kz_core_log(core, KZ_LEVEL_INFO,
                "waiting_to_be_added hint=\"run: kezek member add %llu=%.*s --client %.*s\"",
                (unsigned long long)core->options.id, (int)self->peer.size, self->peer.bytes,
                (int)self->client.size, self->client.bytes);
}

void kz_bootstrap_run(struct kz_core *core)
{
    if (core->phase != KZ_BOOTSTRAPPING) return;
    if (core->options.join) {
        log_waiting(core);
        return;
    }
    struct kz_membership_fields members;
    memset(core->own.first, 0, KZ_ID_SIZE);
    if (!first_members(core, &members)) return;
    hash_members(&members, core->own.first);
    /* Wait until every other node has reported the same hash of the first entry. */
    for (unsigned i = 0; i < members.count; i++) {
        if (members.members[i].id == core->options.id) continue;
        const struct kz_peer *peer = kz_peers_find(core, members.members[i].id);
        if (memcmp(peer->state.first, core->own.first, KZ_ID_SIZE) != 0) return;
    }
    store_first_entry(core, &members);
}

/* ---- Meeting a cluster that is already bootstrapped ---- */

void kz_bootstrap_send_first_entry(struct kz_core *core, struct kz_peer *peer)
{
    if (kz_bootstrap_is_empty(core) || core->phase != KZ_RUNNING) return;

    uint8_t frame[KZ_FRAME_HEADER_SIZE + KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    const struct kz_members *members = &core->members;
    bool is_initial_member =
        core->members_index == 1 && kz_member_find(&members->fields, peer->id) != NULL;
    kz_peer_first_entry_encode(&writer, members->record,
                               is_initial_member ? members->record_size : 0);
    if (kz_peers_send(core, peer->id, frame, kz_writer_size(&writer)))
        peer->needs_first_entry = false;
}

void kz_bootstrap_on_first_entry(struct kz_core *core, const struct kz_frame *frame)
{
    struct kz_membership_fields members;
    if (core->phase != KZ_BOOTSTRAPPING) return;
    if (kz_peer_first_entry_decode(frame, &members) != KZ_OK) return;

    if (members.count == 0 || core->options.join) { /* Raft delivers the whole ledger. */
        kz_core_log(core, KZ_LEVEL_INFO, "joining");
        kz_bootstrap_start_raft(core, &(struct kz_driver_start){.vote = core->vote});
    } else if (kz_member_find(&members, core->options.id) != NULL) {
        store_first_entry(core, &members);
    }
}

void kz_bootstrap_on_stored(struct kz_core *core, struct kz_batch *batch)
{
    const struct kz_term_run run = {.first_index = 1, .term = 1};
    const struct kz_driver_start start = {
        .vote = core->vote,
        .last_index = 1,
        .runs = &run,
        .run_count = 1,
        .tail = &batch,
        .tail_count = 1,
    };
    kz_bootstrap_start_raft(core, &start);
}
