/* SPDX-License-Identifier: Apache-2.0 */
#include "node/core/repair/repair.h"

#include "node/core/ledger/extent.h"
#include "node/core/log_events.h"
#include "node/core/peers/members.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/memory.h"

#include <string.h>

#define GRACE_MS  1000  /* for answers of the others, and for their questions before a halt */
#define ASK_MS    200   /* between two times that the others are asked */
#define TELL_MS   10000 /* between two lines about an entry that is waited for */
#define TIMES_MAX 3     /* that a load finds the same entry damaged */

/* ---- Help for a peer ---- */

/* Sends what is known of FETCH, with the SIZE bytes CONTENT when it is here. */
static void answer(struct kz_core *core, uint64_t peer, const struct kz_peer_fetch *fetch,
                   enum kz_fetched_state state, const uint8_t *content, size_t size)
{
    uint8_t frame[KZ_PEER_FETCHED_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    kz_peer_fetched_encode(&writer, &(struct kz_peer_fetched){*fetch, state, content, size});
    KZ_ASSERT(!writer.failed);
    kz_peers_send(core, peer, frame, kz_writer_size(&writer));
}

/* Answers FETCH with the entry, which BATCH holds. */
static void answer_entry(struct kz_core *core, uint64_t peer, const struct kz_peer_fetch *fetch,
                         const struct kz_batch *batch)
{
    uint32_t i = (uint32_t)(fetch->index - batch->first_index);
    answer(core, peer, fetch, KZ_FETCHED_HERE, batch->bytes + batch->offsets[i],
           kz_batch_offset(batch, i + 1) - batch->offsets[i]);
}

void kz_repair_on_fetch(struct kz_core *core, struct kz_peer *peer, const struct kz_frame *frame)
{
    struct kz_peer_fetch fetch;
    if (kz_peer_fetch_decode(frame, &fetch) != KZ_OK) {
        kz_peers_refuse(core, peer->accepted, KZ_REFUSED_MALFORMED, "a fetch is malformed");
        return;
    }
    bool is_here = fetch.results ? fetch.index + fetch.count - 1 <= core->results.stored
                                 : kz_extent_term_at(core, fetch.index) == fetch.term;
    if (!is_here) {
        answer(core, peer->id, &fetch, KZ_FETCHED_ABSENT, NULL, 0);
        return;
    }
    const struct kz_batch *cached = NULL;
    if (core->phase == KZ_RUNNING && !fetch.results)
        cached = kz_driver_cached(core->driver, fetch.index);
    if (cached != NULL) {
        answer_entry(core, peer->id, &fetch, cached);
        return;
    }
    const struct kz_load_underway load = {
        .order = {.first = fetch.index,
                  .count_max = fetch.count,
                  .size_max = (size_t)fetch.count * (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX),
                  .with_results = fetch.results,
                  .is_quiet = !fetch.results},
        .purpose = KZ_LOAD_PEER,
        .peer = peer->id,
        .fetch = fetch};
    kz_storage_load(core, &load); /* too many under way: the peer asks again */
}

void kz_repair_on_loaded(struct kz_core *core, const struct kz_load_underway *load,
                         const struct kz_batch *batch, const uint8_t *results)
{
    const struct kz_peer_fetch *fetch = &load->fetch;
    if (batch != NULL && !fetch->results && kz_batch_term(batch, 0) == fetch->term)
        answer_entry(core, load->peer, fetch, batch);
    else if (batch != NULL && results != NULL && batch->count == fetch->count)
        answer(core, load->peer, fetch, KZ_FETCHED_HERE, results, batch->count);
    else
        answer(core, load->peer, fetch, KZ_FETCHED_ABSENT, NULL, 0);
}

/* LOAD found FAULT instead. It does not wait for the repair: the peer asks again. */
static void answer_damaged(struct kz_core *core, struct kz_load_underway *load,
                           const struct kz_fault *fault)
{
    const struct kz_peer_fetch *fetch = &load->fetch;
    bool of_results = fault->damage == KZ_DAMAGE_RESULTS;
    if (of_results == fetch->results && (!of_results || fault->index == fetch->index))
        answer(core, load->peer, fetch, KZ_FETCHED_DAMAGED, NULL, 0);
    load->order.ticket = 0;
}

/* ---- The one repair ---- */

static bool is_of_results(const struct kz_current_repair *repair)
{
    return repair->fault.damage == KZ_DAMAGE_RESULTS;
}

void kz_repair_finish(struct kz_core *core)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        kz_batch_release(repair->helps[i].entry);
        free(repair->helps[i].results);
    }
    *repair = (struct kz_current_repair){0};
}

/* Returns: what PEER said of REPAIR, added when it is new; NULL when there is no room. */
static struct kz_help *help_of(struct kz_current_repair *repair, uint64_t peer)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_help *help = &repair->helps[i];
        if (help->peer == 0) help->peer = peer;
        if (help->peer == peer) return help;
    }
    return NULL;
}

/* Forgets the repair, and repeats the loads that wait. Those that wait for another come back. */
static void end(struct kz_core *core)
{
    uint64_t index = core->repairing.repair.fault.index;
    kz_repair_finish(core);
    for (uint32_t i = 0; i < KZ_LOADS_MAX; i++) {
        struct kz_load_underway *load = &core->storing.loads[i];
        if (load->order.ticket == 0 || !load->waits) continue;
        if (load->fault != index) load->times = 0;
        kz_storage_repeat_load(core, load);
    }
}

/* ---- Finding damage ---- */

static const char *place_text(const struct kz_current_repair *repair)
{
    return is_of_results(repair) ? "results" : "entry";
}

/* WHY this node's copy is beyond repair, as the end of a sentence. */
static void halt_to_be_replaced(struct kz_core *core, uint64_t index, const char *why)
{
    kz_core_halt(core, KZ_MISMATCH, "entry %llu is damaged on this node's disk, and %s; %s",
                 (unsigned long long)index, why, kz_members_own_hint(core).text);
}

static void halt_beyond_repair(struct kz_core *core, uint64_t index)
{
    halt_to_be_replaced(core, index, "so are the pages that lead to it");
}

static void begin(struct kz_core *core, const struct kz_fault *fault)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    *repair = (struct kz_current_repair){
        .fault = *fault, .begun_ms = core->now_ms, .told_ms = core->now_ms};
    core->figures.damaged++;
    kz_core_notice(core, KZ_LEVEL_ERROR, "entry_damaged index=%llu place=%s",
                   (unsigned long long)fault->index, place_text(repair));

    /* This node helps itself, if the entry is still in memory. */
    if (core->phase != KZ_RUNNING || is_of_results(repair)) return;
    const struct kz_batch *cached = kz_driver_cached(core->driver, fault->index);
    if (cached == NULL) return;
    repair->helps[0] =
        (struct kz_help){.peer = core->options.id,
                         .state = KZ_HELP_GIVEN,
                         .entry = kz_batch_slice(cached, fault->index, fault->index + 1)};
}

void kz_repair_on_fault(struct kz_core *core, struct kz_load_underway *load,
                        const struct kz_fault *fault)
{
    load->times = load->fault == fault->index ? load->times + 1 : 1;
    load->fault = fault->index;
    load->waits = true;
    if (fault->damage == KZ_DAMAGE_PAGES) {
        halt_beyond_repair(core, load->order.first);
    } else if (load->times > TIMES_MAX) { /* something else is wrong */
        halt_beyond_repair(core, fault->index);
    } else if (fault->damage == KZ_DAMAGE_NONE || fault->index > kz_extent_last(core)) {
        kz_storage_repeat_load(core, load); /* it was repaired, or dropped, meanwhile */
    } else {
        if (core->repairing.repair.fault.index == 0) begin(core, fault);
        if (load->purpose == KZ_LOAD_PEER) answer_damaged(core, load, fault);
    }
}

/* ---- Asking ---- */

/* Returns: the members to ask. While the ledger is being read these are the last ones in it, since
 * the members of the entry that was reached may be gone. */
static const struct kz_membership_fields *members_of(const struct kz_core *core)
{
    return core->phase == KZ_RUNNING ? kz_core_members(core) : &core->dialed.fields;
}

/* Returns: what the others are asked for. */
static struct kz_peer_fetch fetch_of(const struct kz_core *core,
                                     const struct kz_current_repair *repair)
{
    struct kz_peer_fetch fetch = {.index = repair->fault.index, .count = repair->fault.count};
    fetch.results = is_of_results(repair);
    if (!fetch.results) fetch.term = kz_extent_term_at(core, fetch.index);
    return fetch;
}

static void ask(struct kz_core *core, struct kz_current_repair *repair)
{
    uint8_t frame[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
    const struct kz_peer_fetch fetch = fetch_of(core, repair);
    kz_peer_fetch_encode(&writer, &fetch);
    const struct kz_membership_fields *members = members_of(core);
    for (unsigned i = 0; i < members->count; i++) {
        uint64_t id = members->members[i].id;
        if (id == core->options.id) continue;
        const struct kz_help *help = help_of(repair, id);
        if (help != NULL && help->state == KZ_HELP_GIVEN) continue;
        kz_peers_send(core, id, frame, kz_writer_size(&writer));
    }
    repair->asked_ms = core->now_ms;
}

/* Keeps the entry, or the results, that FETCHED brings. */
static void take_content(struct kz_help *help, const struct kz_peer_fetched *fetched)
{
    const struct kz_peer_fetch *fetch = &fetched->fetch;
    help->state = KZ_HELP_GIVEN;
    if (fetch->results) {
        help->results = kz_memory_resize(NULL, fetched->size);
        memcpy(help->results, fetched->content, fetched->size);
        return;
    }
    enum kz_status status =
        kz_batch_parse(fetch->index, 1, fetched->content, fetched->size, &help->entry);
    if (status == KZ_OK && kz_batch_term(help->entry, 0) == fetch->term) return;
    kz_batch_release(help->entry);
    *help = (struct kz_help){.peer = help->peer, .state = KZ_HELP_DAMAGED};
}

void kz_repair_on_fetched(struct kz_core *core, const struct kz_peer *peer,
                          const struct kz_frame *frame)
{
    struct kz_peer_fetched fetched;
    if (kz_peer_fetched_decode(frame, &fetched) != KZ_OK) {
        kz_peers_refuse(core, peer->accepted, KZ_REFUSED_MALFORMED, "a fetched is malformed");
        return;
    }
    struct kz_current_repair *repair = &core->repairing.repair;
    if (repair->fault.index != fetched.fetch.index || repair->is_ordered) return;
    const struct kz_peer_fetch asked = fetch_of(core, repair);
    if (fetched.fetch.count != asked.count || fetched.fetch.term != asked.term) return;
    struct kz_help *help = help_of(repair, peer->id);
    if (help == NULL || help->state == KZ_HELP_GIVEN) return;
    if (fetched.state == KZ_FETCHED_HERE)
        take_content(help, &fetched);
    else
        help->state = fetched.state == KZ_FETCHED_DAMAGED ? KZ_HELP_DAMAGED : KZ_HELP_ABSENT;
}

/* ---- Deciding ---- */

/* What the other voters said of a damaged entry. */
struct tally {
    unsigned voters; /* with this node */
    unsigned silent;
    unsigned given;
    unsigned alike; /* of those given: the same as LIKE */
    unsigned absent;
    unsigned damaged;
};

/* Returns: whether B brought the same as A, which brought something. */
static bool is_alike(const struct kz_current_repair *repair, const struct kz_help *a,
                     const struct kz_help *b)
{
    if (b->state != KZ_HELP_GIVEN) return false;
    if (is_of_results(repair)) return memcmp(a->results, b->results, repair->fault.count) == 0;
    return a->entry->size == b->entry->size &&
           memcmp(a->entry->bytes, b->entry->bytes, a->entry->size) == 0;
}

/* LIKE may be NULL. */
static struct tally count(const struct kz_core *core, struct kz_current_repair *repair,
                          const struct kz_help *like)
{
    struct tally tally = {0};
    const struct kz_membership_fields *members = members_of(core);
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER) continue;
        tally.voters++;
        if (member->id == core->options.id) continue;
        const struct kz_help *help = help_of(repair, member->id);
        enum kz_help_state state = help == NULL ? KZ_HELP_NONE : help->state;
        tally.silent += state == KZ_HELP_NONE;
        tally.given += state == KZ_HELP_GIVEN;
        tally.absent += state == KZ_HELP_ABSENT;
        tally.damaged += state == KZ_HELP_DAMAGED;
        tally.alike += help != NULL && like != NULL && is_alike(repair, like, help);
    }
    return tally;
}

/* Returns: an answer that may be taken; NULL when there is none (yet). */
static const struct kz_help *choose(const struct kz_core *core, struct kz_current_repair *repair)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        const struct kz_help *help = &repair->helps[i];
        if (help->state != KZ_HELP_GIVEN) continue;
        const struct tally said = count(core, repair, help);
        bool is_over = said.silent == 0 || core->now_ms - repair->begun_ms >= GRACE_MS;
        if (said.alike > said.voters / 2 || (said.alike == said.given && is_over)) return help;
    }
    return NULL;
}

static void order(struct kz_core *core, struct kz_current_repair *repair,
                  const struct kz_help *help)
{
    repair->is_ordered = true;
    repair->giver = help->peer;
    core->repairing.order = (struct kz_repair_order){
        core->repairing.order.ticket + 1,
        {.index = repair->fault.index, .entry = help->entry, .results = help->results}};
    core->repairing.order_count = 1;
}

/* Returns: whether so many voters lack the entry that no majority can have had it. */
static bool is_of_no_majority(const struct kz_core *core, const struct kz_current_repair *repair,
                              const struct tally *said)
{
    return !is_of_results(repair) && repair->fault.index > kz_extent_committed(core) &&
           2 * said->absent >= said->voters;
}

/* Returns: whether waiting changes nothing. Results come to who lacks them once a majority of the
 * voters goes on. */
static bool is_hopeless(const struct kz_core *core, const struct kz_current_repair *repair,
                        const struct tally *said)
{
    if (said->voters == 0) return false;
    if (is_of_no_majority(core, repair, said)) return true;
    return said->silent == 0 && (!is_of_results(repair) || said->absent <= said->voters / 2);
}

/* Returns: whether that has been so for a second. A node that connects late still needs this node's
 * answer, or it would wait for ever. */
static bool is_given_up(const struct kz_core *core, struct kz_current_repair *repair,
                        const struct tally *said)
{
    if (!is_hopeless(core, repair, said)) {
        repair->hopeless_ms = 0;
        return false;
    }
    if (repair->hopeless_ms == 0) repair->hopeless_ms = core->now_ms;
    return members_of(core)->count == 1 || core->now_ms - repair->hopeless_ms >= GRACE_MS;
}

static void halt_hopeless(struct kz_core *core, struct kz_current_repair *repair,
                          const struct tally *said)
{
    unsigned long long index = repair->fault.index;
    if (said->given > 0) {
        kz_core_halt(
            core, KZ_CORRUPT,
            "the other nodes differ about entry %llu, which is damaged here (%s): "
            "kezek-audit verify tells whose ledger is not the cluster's; replace that node",
            index, place_text(repair));
    } else if (is_of_no_majority(core, repair, said)) {
        halt_to_be_replaced(core, index, "the other nodes do not have it");
    } else if (is_of_results(repair)) {
        kz_core_halt(core, KZ_CORRUPT,
                     "the results from entry %llu on are damaged here, and no other node has them: "
                     "a new cluster that is made of the entries works them out again: kezek-audit "
                     "export, import, found",
                     index);
    } else {
        kz_core_halt(
            core, KZ_CORRUPT,
            "entry %llu is damaged (%s) on every node that has it: nothing goes on without "
            "it; keep all directories as they are, and bring it back from a copy of a ledger "
            "or an export: kezek-audit export, import, found",
            index, place_text(repair));
    }
}

/* Tells the journal now and then what is waited for. */
static void tell(struct kz_core *core, struct kz_current_repair *repair, const struct tally *said)
{
    if (core->now_ms - repair->told_ms < TELL_MS) return;
    repair->told_ms = core->now_ms;
    kz_core_notice(core, KZ_LEVEL_WARNING,
                   "entry_awaited index=%llu place=%s silent=%u absent=%u damaged=%u hint=\"%s\"",
                   (unsigned long long)repair->fault.index, place_text(repair), said->silent,
                   said->absent, said->damaged,
                   said->silent > 0 ? "it is taken from a node that has it: start those that are "
                                      "down"
                                    : "the others have no results there yet");
}

void kz_repair_run(struct kz_core *core)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    if (repair->fault.index == 0 || repair->is_ordered) return;
    const struct kz_help *help = choose(core, repair);
    const struct tally said = count(core, repair, NULL);
    if (help != NULL) {
        order(core, repair, help);
    } else if (is_given_up(core, repair, &said)) {
        halt_hopeless(core, repair, &said);
    } else if (repair->asked_ms == 0 || core->now_ms - repair->asked_ms >= ASK_MS) {
        tell(core, repair, &said);
        ask(core, repair);
    }
}

/* ---- Done ---- */

void kz_repair_on_repaired(struct kz_core *core, const struct kz_event *event)
{
    struct kz_current_repair *repair = &core->repairing.repair;
    KZ_ASSERT(repair->is_ordered && event->ticket == core->repairing.order.ticket);
    repair->is_ordered = false;
    switch (event->status) {
    case KZ_OK:
        kz_core_notice(core, KZ_LEVEL_WARNING, "entry_repaired index=%llu place=%s from=%llu",
                       (unsigned long long)repair->fault.index, place_text(repair),
                       (unsigned long long)repair->giver);
        core->figures.repaired++;
        end(core);
        break;
    case KZ_NOT_FOUND: end(core); break; /* what is damaged now is found by who waits */
    case KZ_NO_SPACE:
    case KZ_NO_MEMORY: repair->asked_ms = core->now_ms; break;
    case KZ_CORRUPT: halt_beyond_repair(core, repair->fault.index); break;
    default: kz_storage_on_failed(core, event); break;
    }
}
