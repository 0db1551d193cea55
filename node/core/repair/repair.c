/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches copies of a corrupted entry or block of results from the peers, chooses one, and answers
 * the peers' own fetch requests. */
#include "node/core/repair/repair.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/extent.h"
#include "node/core/peers/membership_view.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

/* The length of two waits: a repair waits this long for the peers' responses, and a node whose
 * repair has failed waits this long before it halts. The second wait lets the node still answer the
 * peers' own repair requests. */
#define GRACE_MS 1000
#define FETCH_MS 200 /* The interval between two requests to the peers. */
/* The interval between two log messages about a repair that is still waiting. */
#define LOG_MS 10000
/* How many times one disk read may trigger a repair of the same entry. If the read finds the entry
 * corrupted once more, the node halts. */
#define REPAIRS_PER_READ_MAX 3

/* ---- Serving a peer's fetch ---- */

/* Sends the response to FETCH. If STATE is KZ_FETCHED_HERE, it carries the SIZE bytes of
 * CONTENT. */
static void respond(struct kz_core *core, uint64_t peer, const struct kz_peer_fetch *fetch,
                    enum kz_fetched_state state, const uint8_t *content, size_t size)
{
    uint8_t frame[KZ_PEER_FETCHED_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    kz_peer_fetched_encode(&writer, &(struct kz_peer_fetched){*fetch, state, content, size});
    KZ_ASSERT(!writer.failed);
    kz_peers_send(core, peer, frame, kz_writer_size(&writer));
}

/* Responds to FETCH with the requested entry, which BATCH holds. */
static void respond_with_entry(struct kz_core *core, uint64_t peer,
                               const struct kz_peer_fetch *fetch, const struct kz_batch *batch)
{
    uint32_t i = (uint32_t)(fetch->index - batch->first_index);
    respond(core, peer, fetch, KZ_FETCHED_HERE, batch->bytes + batch->offsets[i],
            kz_batch_offset(batch, i + 1) - batch->offsets[i]);
}

void kz_repair_on_fetch(struct kz_core *core, struct kz_peer *peer, const struct kz_frame *frame)
{
    struct kz_peer_fetch fetch;
    if (kz_peer_fetch_decode(frame, &fetch) != KZ_OK) {
        kz_peers_refuse(core, peer->accepted, KZ_REFUSED_MALFORMED, "a FETCH message is malformed");
        return;
    }
    bool is_here = fetch.results ? fetch.index + fetch.count - 1 <= core->results.stored
                                 : kz_extent_term_at(core, fetch.index) == fetch.term;
    if (!is_here) {
        respond(core, peer->id, &fetch, KZ_FETCHED_ABSENT, NULL, 0);
        return;
    }
    const struct kz_batch *cached = NULL;
    if (core->phase == KZ_RUNNING && !fetch.results)
        cached = kz_driver_cached(core->driver, fetch.index);
    if (cached != NULL) {
        respond_with_entry(core, peer->id, &fetch, cached);
        return;
    }
    const struct kz_pending_load load = {
        .request = {.first = fetch.index,
                    .count_max = fetch.count,
                    .size_max = (size_t)fetch.count * (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX),
                    .with_results = fetch.results,
                    .is_quiet = !fetch.results},
        .purpose = KZ_LOAD_PEER,
        .peer = peer->id,
        .fetch = fetch};
    /* If too many disk reads are in progress, this one is dropped, and the peer asks again. */
    kz_storage_load(core, &load);
}

void kz_repair_on_loaded(struct kz_core *core, const struct kz_pending_load *load,
                         const struct kz_batch *batch, const uint8_t *results)
{
    const struct kz_peer_fetch *fetch = &load->fetch;
    if (batch != NULL && !fetch->results && kz_batch_term(batch, 0) == fetch->term)
        respond_with_entry(core, load->peer, fetch, batch);
    else if (batch != NULL && results != NULL && batch->count == fetch->count)
        respond(core, load->peer, fetch, KZ_FETCHED_HERE, results, batch->count);
    else
        respond(core, load->peer, fetch, KZ_FETCHED_ABSENT, NULL, 0);
}

/* Handles the corruption FAULT, found by the disk read LOAD while it was fetching data for a peer.
 * If FAULT affects the requested data, the peer is told that this node's copy is corrupted. The
 * read is then abandoned, because the peer will ask again. */
static void respond_damaged(struct kz_core *core, struct kz_pending_load *load,
                            const struct kz_fault *fault)
{
    const struct kz_peer_fetch *fetch = &load->fetch;
    bool of_results = fault->damage == KZ_DAMAGE_RESULTS;
    if (of_results == fetch->results && (!of_results || fault->index == fetch->index))
        respond(core, load->peer, fetch, KZ_FETCHED_DAMAGED, NULL, 0);
    load->request.ticket = 0;
}

/* ---- The state of the current repair ---- */

static bool is_results_repair(const struct kz_current_repair *repair)
{
    return repair->fault.damage == KZ_DAMAGE_RESULTS;
}

void kz_repair_finish(struct kz_core *core)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        kz_batch_release(repair->responses[i].entry);
        free(repair->responses[i].results);
    }
    *repair = (struct kz_current_repair){0};
}

/* Returns the slot for PEER's response in REPAIR, and allocates one if necessary. Returns NULL if
 * all slots are taken. */
static struct kz_repair_response *response_slot(struct kz_current_repair *repair, uint64_t peer)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_repair_response *response = &repair->responses[i];
        if (response->peer == 0) response->peer = peer;
        if (response->peer == peer) return response;
    }
    return NULL;
}

/* Ends the current repair, and repeats all disk reads that were waiting for a repair. A read that
 * was blocked by a different entry will find that corruption again. */
static void end_repair(struct kz_core *core)
{
    uint64_t index = core->repairing.repair.fault.index;
    kz_repair_finish(core);
    for (uint32_t i = 0; i < KZ_LOADS_MAX; i++) {
        struct kz_pending_load *load = &core->storage.loads[i];
        if (load->request.ticket == 0 || !load->waits) continue;
        if (load->corrupted_index != index) load->failure_count = 0;
        kz_storage_repeat_load(core, load);
    }
}

/* ---- Handling detected corruption ---- */

static const char *damage_name(const struct kz_current_repair *repair)
{
    return is_results_repair(repair) ? "results" : "entry";
}

/* Halts the node, whose directory cannot be used any more. WHY completes the message with the
 * reason that entry INDEX cannot be repaired. */
static void halt_to_be_replaced(struct kz_core *core, uint64_t index, const char *why)
{
    kz_core_halt(core, KZ_MISMATCH, "entry %llu is damaged on this node's disk, and %s; %s",
                 (unsigned long long)index, why, kz_members_own_hint(core).text);
}

static void halt_beyond_repair(struct kz_core *core, uint64_t index)
{
    halt_to_be_replaced(core, index, "so are the pages that lead to it");
}

static void begin_repair(struct kz_core *core, const struct kz_fault *fault)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    *repair = (struct kz_current_repair){
        .fault = *fault, .begun_ms = core->now_ms, .logged_ms = core->now_ms};
    core->metrics.damaged++;
    kz_core_log(core, KZ_LEVEL_ERROR, "entry_damaged index=%llu place=%s",
                (unsigned long long)fault->index, damage_name(repair));

    /* This node's in-memory cache may still hold an intact copy of the entry. If so, record that
     * copy as if a peer had sent it. */
    if (core->phase != KZ_RUNNING || is_results_repair(repair)) return;
    const struct kz_batch *cached = kz_driver_cached(core->driver, fault->index);
    if (cached == NULL) return;
    repair->responses[0] = (struct kz_repair_response){
        .peer = core->options.id,
        .state = KZ_COPY_RECEIVED,
        .entry = kz_batch_slice(cached, fault->index, fault->index + 1)};
}

void kz_repair_on_fault(struct kz_core *core, struct kz_pending_load *load,
                        const struct kz_fault *fault)
{
    load->failure_count = load->corrupted_index == fault->index ? load->failure_count + 1 : 1;
    load->corrupted_index = fault->index;
    load->waits = true;
    if (fault->damage == KZ_DAMAGE_PAGES) {
        kz_core_halt(
            core, KZ_MISMATCH,
            "the ledger's pages are damaged on this node's disk, at or after entry %llu; %s",
            (unsigned long long)load->request.first, kz_members_own_hint(core).text);
    } else if (load->failure_count > REPAIRS_PER_READ_MAX) {
        /* Repeated repairs have not fixed the entry, so the cause lies elsewhere. */
        halt_beyond_repair(core, fault->index);
    } else if (fault->damage == KZ_DAMAGE_NONE || fault->index > kz_extent_last(core)) {
        /* The entry has been repaired or dropped in the meantime. */
        kz_storage_repeat_load(core, load);
    } else {
        if (core->repairing.repair.fault.index == 0) begin_repair(core, fault);
        if (load->purpose == KZ_LOAD_PEER) respond_damaged(core, load, fault);
    }
}

/* ---- Fetching from the peers ---- */

/* Returns the nodes to ask for an intact copy. During the startup replay, these are the nodes of
 * the ledger's last membership. The replay may only have reached an older membership, whose nodes
 * may no longer exist. */
static const struct kz_membership_fields *members_of(const struct kz_core *core)
{
    return core->phase == KZ_RUNNING ? kz_core_members(core) : &core->dialed.fields;
}

/* Returns the fetch request for REPAIR. */
static struct kz_peer_fetch fetch_of(const struct kz_core *core,
                                     const struct kz_current_repair *repair)
{
    struct kz_peer_fetch fetch = {.index = repair->fault.index, .count = repair->fault.count};
    fetch.results = is_results_repair(repair);
    if (!fetch.results) fetch.term = kz_extent_term_at(core, fetch.index);
    return fetch;
}

static void send_fetch(struct kz_core *core, struct kz_current_repair *repair)
{
    uint8_t frame[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    const struct kz_peer_fetch fetch = fetch_of(core, repair);
    kz_peer_fetch_encode(&writer, &fetch);
    const struct kz_membership_fields *members = members_of(core);
    for (unsigned i = 0; i < members->count; i++) {
        uint64_t id = members->members[i].id;
        if (id == core->options.id) continue;
        const struct kz_repair_response *response = response_slot(repair, id);
        if (response != NULL && response->state == KZ_COPY_RECEIVED) continue;
        kz_peers_send(core, id, frame, kz_writer_size(&writer));
    }
    repair->asked_ms = core->now_ms;
}

/* Stores the data from a peer's message FETCHED in RESPONSE. The data is either one entry or a
 * block of entries' results. If the entry is malformed or has the wrong term, RESPONSE is marked as
 * KZ_COPY_DAMAGED instead. */
static void take_content(struct kz_repair_response *response, const struct kz_peer_fetched *fetched)
{
    const struct kz_peer_fetch *fetch = &fetched->fetch;
    response->state = KZ_COPY_RECEIVED;
    if (fetch->results) {
        response->results = kz_alloc_resize(NULL, fetched->size);
        memcpy(response->results, fetched->content, fetched->size);
        return;
    }
    enum kz_status status =
        kz_batch_parse(fetch->index, 1, fetched->content, fetched->size, &response->entry);
    if (status == KZ_OK && kz_batch_term(response->entry, 0) == fetch->term) return;
    kz_batch_release(response->entry);
    *response = (struct kz_repair_response){.peer = response->peer, .state = KZ_COPY_DAMAGED};
}

void kz_repair_on_fetched(struct kz_core *core, const struct kz_peer *peer,
                          const struct kz_frame *frame)
{
    struct kz_peer_fetched fetched;
    if (kz_peer_fetched_decode(frame, &fetched) != KZ_OK) {
        kz_peers_refuse(core, peer->accepted, KZ_REFUSED_MALFORMED,
                        "a FETCHED message is malformed");
        return;
    }
    struct kz_current_repair *repair = &core->repairing.repair;
    if (repair->fault.index != fetched.fetch.index || repair->is_writing) return;
    const struct kz_peer_fetch asked = fetch_of(core, repair);
    if (fetched.fetch.count != asked.count || fetched.fetch.term != asked.term) return;
    struct kz_repair_response *response = response_slot(repair, peer->id);
    if (response == NULL || response->state == KZ_COPY_RECEIVED) return;
    if (fetched.state == KZ_FETCHED_HERE)
        take_content(response, &fetched);
    else
        response->state = fetched.state == KZ_FETCHED_DAMAGED ? KZ_COPY_DAMAGED : KZ_COPY_ABSENT;
}

/* ---- Choosing a copy ---- */

/* The other voters' responses about a corrupted entry, counted by kind. */
struct response_tally {
    unsigned voters; /* The number of voters, including this node. */
    unsigned silent;
    unsigned given;
    /* The number of voters whose copy equals a given reference copy (see count_responses()). */
    unsigned alike;
    unsigned absent;
    unsigned damaged;
};

/* Returns true if B holds the same copy as A. A must hold a copy. */
static bool has_same_copy(const struct kz_current_repair *repair,
                          const struct kz_repair_response *a, const struct kz_repair_response *b)
{
    if (b->state != KZ_COPY_RECEIVED) return false;
    if (is_results_repair(repair)) return memcmp(a->results, b->results, repair->fault.count) == 0;
    return a->entry->size == b->entry->size &&
           memcmp(a->entry->bytes, b->entry->bytes, a->entry->size) == 0;
}

/* Counts the voters' responses to REPAIR by kind. Unless REFERENCE is NULL, it also counts the
 * voters that sent the same copy as REFERENCE. */
static struct response_tally count_responses(const struct kz_core *core,
                                             struct kz_current_repair *repair,
                                             const struct kz_repair_response *reference)
{
    struct response_tally tally = {0};
    const struct kz_membership_fields *members = members_of(core);
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER) continue;
        tally.voters++;
        if (member->id == core->options.id) continue;
        const struct kz_repair_response *response = response_slot(repair, member->id);
        enum kz_repair_response_state state = response == NULL ? KZ_COPY_AWAITED : response->state;
        tally.silent += state == KZ_COPY_AWAITED;
        tally.given += state == KZ_COPY_RECEIVED;
        tally.absent += state == KZ_COPY_ABSENT;
        tally.damaged += state == KZ_COPY_DAMAGED;
        tally.alike +=
            response != NULL && reference != NULL && has_same_copy(repair, reference, response);
    }
    return tally;
}

/* Returns a response whose copy of the corrupted data can be trusted, or NULL if there is none yet.
 * A copy is trusted as soon as a majority of the voters has sent it. It is also trusted if no voter
 * has sent a different one, once all voters have responded or GRACE_MS has passed. */
static const struct kz_repair_response *choose_copy(const struct kz_core *core,
                                                    struct kz_current_repair *repair)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        const struct kz_repair_response *response = &repair->responses[i];
        if (response->state != KZ_COPY_RECEIVED) continue;
        const struct response_tally responses = count_responses(core, repair, response);
        bool is_over = responses.silent == 0 || core->now_ms - repair->begun_ms >= GRACE_MS;
        if (responses.alike > responses.voters / 2 ||
            (responses.alike == responses.given && is_over))
            return response;
    }
    return NULL;
}

static void request_write(struct kz_core *core, struct kz_current_repair *repair,
                          const struct kz_repair_response *response)
{
    repair->is_writing = true;
    repair->source = response->peer;
    core->repairing.request = (struct kz_repair_request){
        core->repairing.request.ticket + 1,
        {.index = repair->fault.index, .entry = response->entry, .results = response->results}};
    core->repairing.request_count = 1;
}

/* Returns true if so many voters lack the entry that no majority can have stored it, which means
 * that it was never committed. */
static bool was_never_committed(const struct kz_core *core, const struct kz_current_repair *repair,
                                const struct response_tally *responses)
{
    return !is_results_repair(repair) && repair->fault.index > kz_extent_committed(core) &&
           2 * responses->absent >= responses->voters;
}

/* Returns true if further waiting cannot yield a usable copy: the entry was never committed, or all
 * voters have already responded.
 *
 * There is one exception, when the corrupted data is a block of results (the stored outcomes of
 * entries). A voter that lacks these results will compute them when it applies the entries. If a
 * majority of the voters lacks them, waiting therefore still helps.
 */
static bool is_hopeless(const struct kz_core *core, const struct kz_current_repair *repair,
                        const struct response_tally *responses)
{
    if (responses->voters == 0) return false;
    if (was_never_committed(core, repair, responses)) return true;
    return responses->silent == 0 &&
           (!is_results_repair(repair) || responses->absent <= responses->voters / 2);
}

/* Returns true if the node must halt, because the repair has been hopeless for GRACE_MS.
 *
 * The node does not halt at once, because a peer with the same corruption may connect late and ask
 * for a copy. If this node had already halted, that peer would wait forever for its response.
 */
static bool is_given_up(const struct kz_core *core, struct kz_current_repair *repair,
                        const struct response_tally *responses)
{
    if (!is_hopeless(core, repair, responses)) {
        repair->hopeless_ms = 0;
        return false;
    }
    if (repair->hopeless_ms == 0) repair->hopeless_ms = core->now_ms;
    return members_of(core)->count == 1 || core->now_ms - repair->hopeless_ms >= GRACE_MS;
}

static void halt_hopeless(struct kz_core *core, struct kz_current_repair *repair,
                          const struct response_tally *responses)
{
    unsigned long long index = repair->fault.index;
    if (responses->given > 0) {
        kz_core_halt(
            core, KZ_CORRUPT,
            "the other nodes have different copies of entry %llu, which is damaged here (%s): run "
            "kezek-audit verify to find the node whose ledger is wrong, and replace that node",
            index, damage_name(repair));
    } else if (was_never_committed(core, repair, responses)) {
        halt_to_be_replaced(core, index, "the other nodes do not have it");
    } else if (is_results_repair(repair)) {
        kz_core_halt(core, KZ_CORRUPT,
                     "the results from entry %llu on are damaged here, and no other node has them: "
                     "to recompute them, create a new cluster from the entries with kezek-audit "
                     "export, import and bootstrap",
                     index);
    } else {
        kz_core_halt(core, KZ_CORRUPT,
                     "entry %llu is damaged (%s) on every node that has it, and the cluster cannot "
                     "continue without it: keep all directories as they are, and restore a backup, "
                     "or the entries before it (see backup-and-recovery.md)",
                     index, damage_name(repair));
    }
}

/* Logs what the repair is waiting for, once every LOG_MS. */
static void log_waiting(struct kz_core *core, struct kz_current_repair *repair,
                        const struct response_tally *responses)
{
    if (core->now_ms - repair->logged_ms < LOG_MS) return;
    repair->logged_ms = core->now_ms;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "entry_awaited index=%llu place=%s silent=%u absent=%u damaged=%u hint=\"%s\"",
                (unsigned long long)repair->fault.index, damage_name(repair), responses->silent,
                responses->absent, responses->damaged,
                responses->silent > 0
                    ? "the repair needs a copy from another node: start the nodes that are down"
                    : "the other nodes have not stored these results yet");
}

void kz_repair_run(struct kz_core *core)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    if (repair->fault.index == 0 || repair->is_writing) return;
    const struct kz_repair_response *response = choose_copy(core, repair);
    const struct response_tally responses = count_responses(core, repair, NULL);
    if (response != NULL) {
        request_write(core, repair, response);
    } else if (is_given_up(core, repair, &responses)) {
        halt_hopeless(core, repair, &responses);
    } else if (repair->asked_ms == 0 || core->now_ms - repair->asked_ms >= FETCH_MS) {
        log_waiting(core, repair, &responses);
        send_fetch(core, repair);
    }
}

/* ---- Completing the repair ---- */

void kz_repair_on_repaired(struct kz_core *core, const struct kz_event *event)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    KZ_ASSERT(repair->is_writing && event->ticket == core->repairing.request.ticket);
    repair->is_writing = false;
    switch (event->status) {
    case KZ_OK:
        kz_core_log(core, KZ_LEVEL_WARNING, "entry_repaired index=%llu place=%s from=%llu",
                    (unsigned long long)repair->fault.index, damage_name(repair),
                    (unsigned long long)repair->source);
        core->metrics.repaired++;
        end_repair(core);
        break;
    /* Raft truncated the log during the repair, so the corrupted entry no longer exists. The
     * waiting disk reads are now repeated, and will find any other corruption. */
    case KZ_NOT_FOUND: end_repair(core); break;
    case KZ_NO_SPACE:
    case KZ_NO_MEMORY: repair->asked_ms = core->now_ms; break;
    case KZ_CORRUPT: halt_beyond_repair(core, repair->fault.index); break;
    default: kz_storage_on_failed(core, event); break;
    }
}
