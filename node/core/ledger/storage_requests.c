/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the disk writes and reads ("loads") that the core has requested, buffers the results of
 * applied entries, and reacts to a full disk or full memory. */
#include "node/core/ledger/storage_requests.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

#define RESULTS_RING    (UINT32_C(1) << 20)
#define RESULTS_WAIT_MS 200
#define PROBE_MS        1000 /* The interval between two probes for free space on a full disk. */
#define BLOCKED_MS      3000 /* By then, a peer with the same trouble has reported it. */
/* The number of slots for disk reads that are kept free for Raft and the scrub (the background
 * check for corruption). Reads for watching clients and for peers cannot use these slots. */
#define LOADS_RESERVED 20

void kz_storage_init(struct kz_core *core, uint64_t applied)
{
    core->results.ring = kz_alloc_resize(NULL, RESULTS_RING);
    memset(core->results.ring, KZ_RESULT_NONE, RESULTS_RING);
    core->results.requested = applied;
    core->results.stored = applied;
}

void kz_storage_finish(struct kz_core *core)
{
    for (uint32_t i = 0; i < core->storage.write_count; i++)
        kz_batch_release(core->storage.writes[i].batch);
    for (uint32_t i = 0; i < core->storage.write_request_count; i++)
        free(core->storage.write_requests[i].results);
    free(core->storage.writes);
    free(core->storage.write_requests);
    free(core->results.ring);
}

void kz_storage_begin_step(struct kz_core *core)
{
    core->storage.load_request_count = 0;
}

/* ---- Writes ---- */

void kz_storage_write(struct kz_core *core, uint64_t drop_from, struct kz_batch *batch)
{
    struct kz_storage *storage = &core->storage;
    storage->write_requests =
        kz_alloc_reserve(storage->write_requests, storage->write_request_count,
                         &storage->write_request_capacity, sizeof(storage->write_requests[0]));
    storage->writes = kz_alloc_reserve(storage->writes, storage->write_count,
                                       &storage->write_capacity, sizeof(storage->writes[0]));
    if (batch != NULL) kz_batch_retain(batch);
    uint64_t ticket = ++storage->last_ticket;
    storage->write_requests[storage->write_request_count++] =
        (struct kz_write_request){.ticket = ticket, .drop_from = drop_from, .batch = batch};
    storage->writes[storage->write_count++] =
        (struct kz_pending_write){.ticket = ticket, .batch = batch};
}

static void set_disk_full(struct kz_core *core, bool full, bool is_exhausted)
{
    core->own.disk_exhausted = is_exhausted;
    if (full == core->own.disk_full) return;

    core->own.disk_full = full;
    core->storage.probed_ms = core->now_ms;
    if (full) {
        kz_core_log(
            core, KZ_LEVEL_ERROR,
            "disk_full hint=\"free some space on this node's disk; new commands are refused "
            "while the disks of most nodes are full\"");
    } else {
        kz_core_log(core, KZ_LEVEL_INFO, "disk_has_room");
    }
}

struct kz_batch *kz_storage_on_stored(struct kz_core *core, const struct kz_event *event)
{
    struct kz_storage *storage = &core->storage;
    struct kz_batch *last = NULL;
    uint32_t done = 0;
    while (done < storage->write_count && storage->writes[done].ticket <= event->ticket) {
        const struct kz_pending_write *write = &storage->writes[done++];
        if (write->results_end > 0) core->results.stored = write->results_end - 1;
        if (write->batch == NULL) continue;
        kz_batch_release(last);
        last = write->batch;
    }
    storage->write_count -= done;
    memmove(storage->writes, storage->writes + done,
            storage->write_count * sizeof(storage->writes[0]));
    if (event->used_bytes > 0) core->used_bytes = event->used_bytes;
    set_disk_full(core, event->status == KZ_NO_SPACE, false);
    return last;
}

void kz_storage_on_failed(struct kz_core *core, const struct kz_event *event)
{
    if (event->status != KZ_NO_SPACE) {
        kz_core_halt(core, event->status,
                     "the ledger cannot be written (%s): check the disk; after a restart, the node "
                     "verifies the ledger and continues",
                     kz_status_text(event->status));
        return;
    }
    set_disk_full(core, true, true);
}

static uint64_t state_bytes(const struct kz_core *core)
{
    return kz_machine_bytes(core->machine) + core->image_size;
}

/* Detects and logs that the state has reached its memory limit, or is below it again. */
static void check_memory(struct kz_core *core)
{
    uint64_t used = state_bytes(core);
    uint64_t max = core->options.state_bytes_max;
    bool full = max != 0 && used >= max;
    if (full == core->own.memory_full) return;

    core->own.memory_full = full;
    if (full) {
        kz_core_log(core, KZ_LEVEL_ERROR,
                    "memory_full state_bytes=%llu max=%llu hint=\"new applications are refused, "
                    "but other commands still work: give this machine more memory, or raise "
                    "--state-memory\"",
                    (unsigned long long)used, (unsigned long long)max);
    } else {
        kz_core_log(core, KZ_LEVEL_INFO, "memory_has_room");
    }
}

/* Each node keeps a reserve of disk space, which is meant only for entries in flight and for
 * elections. New entries are therefore accepted only if all of these conditions hold:
 * - The leader has not begun to use its reserve. If it has, it transfers its leadership
 *   (leader_preference.h).
 * - The voters that are not known to be using their reserve form a quorum.
 * - The live voters that can still write form a quorum. A voter cannot write once it has
 *   exhausted its reserve. */
uint64_t kz_storage_full_node(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    const struct kz_peer_state *leader = kz_peers_state(core, core->leader);
    unsigned majority = kz_member_voters(members) / 2 + 1;
    unsigned with_space = 0;
    unsigned storage = 0;
    uint64_t full = 0;
    uint64_t exhausted = 0;
    if (leader != NULL && leader->disk_full) return core->leader;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER) continue;
        const struct kz_peer_state *state = kz_peers_state(core, member->id);
        with_space += state == NULL || !state->disk_full;
        storage += state != NULL && !state->disk_exhausted;
        if (full == 0 && state != NULL && state->disk_full) full = member->id;
        if (exhausted == 0 && state != NULL && state->disk_exhausted) exhausted = member->id;
    }
    if (with_space < majority) return full;
    return storage < majority ? exhausted : 0;
}

bool kz_storage_reaches_quorum(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    unsigned count = 0;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_peer_state *state = kz_peers_state(core, members->members[i].id);
        count += members->members[i].role == KZ_VOTER && state != NULL && !state->disk_exhausted &&
                 !state->disk_stalled;
    }
    return count > kz_member_voters(members) / 2;
}

bool kz_storage_lacks_memory(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    unsigned voters = kz_member_voters(members);
    unsigned full = 0;
    if (core->own.memory_full) return true;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_peer_state *state = kz_peers_state(core, members->members[i].id);
        full += members->members[i].role == KZ_VOTER && state != NULL && state->memory_full;
    }
    return full > 0 && voters - full < voters / 2 + 1;
}

bool kz_storage_lacks_reserve(const struct kz_core *core)
{
    uint64_t max = core->options.state_bytes_max;
    return max != 0 && state_bytes(core) >= max + max / 2;
}

void kz_storage_check(struct kz_core *core)
{
    struct kz_storage *storage = &core->storage;
    check_memory(core);
    bool full = core->own.disk_full || core->own.memory_full;
    if (full && core->role == KZ_LEADER) kz_leader_preference_yield(core);
    /* A leader that reaches a quorum only with full followers neither commits nor steps down. */
    if (core->role != KZ_LEADER || kz_storage_full_node(core) == 0 ||
        kz_storage_reaches_quorum(core))
        storage->writable_ms = core->now_ms;
    if (core->now_ms - storage->writable_ms >= BLOCKED_MS)
        kz_leader_preference_yield_to_ready(core, "this node reaches too few disks with space");
    if (!core->own.disk_full) return;

    if (storage->write_count > 0 || core->now_ms - storage->probed_ms < PROBE_MS) return;
    storage->probed_ms = core->now_ms;
    kz_storage_write(core, 0, NULL);
}

/* ---- Results ---- */

void kz_storage_result(struct kz_core *core, uint64_t index, enum kz_result result)
{
    struct kz_results *results = &core->results;
    KZ_ASSERT(index - results->requested < RESULTS_RING);
    if (index == results->requested + 1) results->waiting_since_ms = core->now_ms;
    results->ring[index % RESULTS_RING] = (uint8_t)result;
}

bool kz_storage_result_of(const struct kz_core *core, uint64_t index, uint8_t *out_result)
{
    if (index > core->applied || core->applied - index >= RESULTS_RING) return false;
    *out_result = core->results.ring[index % RESULTS_RING];
    return *out_result != KZ_RESULT_NONE;
}

void kz_storage_flush(struct kz_core *core, bool immediately)
{
    struct kz_storage *storage = &core->storage;
    struct kz_results *results = &core->results;
    uint64_t count = core->applied - results->requested;
    if (core->phase != KZ_RUNNING || count == 0 || !kz_core_is_vote_durable(core)) return;
    if (storage->write_request_count == 0) {
        if (!immediately && core->now_ms - results->waiting_since_ms < RESULTS_WAIT_MS) return;
        kz_storage_write(core, 0, NULL);
    }
    struct kz_write_request *request = &storage->write_requests[storage->write_request_count - 1];
    uint64_t first = results->requested + 1;
    KZ_ASSERT(request->results == NULL);
    request->result_first = first;
    request->result_count = (uint32_t)count;
    request->results = kz_alloc_resize(NULL, count);
    for (uint64_t i = 0; i < count; i++)
        request->results[i] = results->ring[(first + i) % RESULTS_RING];
    storage->writes[storage->write_count - 1].results_end = core->applied + 1;
    results->requested = core->applied;
}

/* ---- Disk reads ("loads") ---- */

uint64_t kz_storage_load(struct kz_core *core, const struct kz_pending_load *load)
{
    struct kz_storage *storage = &core->storage;
    struct kz_pending_load *slot = storage->loads;
    const struct kz_pending_load *end = slot + KZ_LOADS_MAX;
    if (load->purpose == KZ_LOAD_WATCH || load->purpose == KZ_LOAD_PEER) end -= LOADS_RESERVED;
    while (slot < end && slot->request.ticket != 0)
        slot++;
    if (slot == end || storage->load_request_count == KZ_LOADS_MAX) return 0;

    *slot = *load;
    slot->request.ticket = ++storage->last_load;
    storage->load_requests[storage->load_request_count++] = slot->request;
    return slot->request.ticket;
}

struct kz_pending_load *kz_storage_find_load(struct kz_core *core, uint64_t ticket)
{
    struct kz_pending_load *load = core->storage.loads;
    while (load->request.ticket != ticket) {
        load++;
        KZ_ASSERT(load < core->storage.loads + KZ_LOADS_MAX);
    }
    return load;
}

void kz_storage_repeat_load(struct kz_core *core, struct kz_pending_load *load)
{
    struct kz_storage *storage = &core->storage;
    KZ_ASSERT(storage->load_request_count < KZ_LOADS_MAX); /* Each slot has at most one request. */
    load->waits = false;
    storage->load_requests[storage->load_request_count++] = load->request;
}
