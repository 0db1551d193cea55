/* SPDX-License-Identifier: Apache-2.0 */
/* Replays the ledger when a node starts. The replay begins after the state image, if there is one,
 * and ends at the last entry that was applied before the restart. It applies each entry, and
 * compares the result with the stored one. The later entries are kept for Raft, which either
 * commits or discards them.
 *
 * Raft starts once every other member has accepted this node's hello, or after two election
 * timeouts. The wait matters if this node's data directory was rolled back to an older copy. The
 * peers remember how far this node had come, so they can refuse it before it votes.
 */
#include "node/core/ledger/startup_replay.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/apply.h"
#include "node/core/ledger/bootstrap_and_join.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/uninitialized.h"

/* The interval between two log messages about the progress of a long replay. */
#define PROGRESS_MS 2000
#define CHUNK_COUNT 4096
#define CHUNK_SIZE  ((size_t)CHUNK_COUNT * (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX))

/* ---- Loading and applying entries ---- */

/* Requests a disk read of the next entries. It runs while the previous ones are being applied. */
static void load_next(struct kz_core *core)
{
    const struct kz_core_ledger *ledger = &core->options.ledger;
    uint64_t next = core->replay.next;
    bool with_results = next <= ledger->applied;
    uint64_t left = (with_results ? ledger->applied : ledger->last_index) + 1 - next;
    const struct kz_pending_load load = {
        .purpose = KZ_LOAD_REPLAY,
        .request = {.first = next,
                    .count_max = left < CHUNK_COUNT ? (uint32_t)left : CHUNK_COUNT,
                    .size_max = CHUNK_SIZE,
                    .with_results = with_results}};
    if (left == 0) return;
    uint64_t ticket = kz_storage_load(core, &load);
    KZ_ASSERT(ticket != 0);
}

static void keep_tail(struct kz_startup_replay *replay, struct kz_batch *batch)
{
    replay->tail = kz_alloc_reserve(replay->tail, replay->tail_count, &replay->tail_capacity,
                                    sizeof(struct kz_batch *));
    replay->tail[replay->tail_count++] = kz_batch_retain(batch);
}

/* Applies BATCH, and halts the node unless the state machine returns the stored RESULTS. */
static void replay_batch(struct kz_core *core, const struct kz_batch *batch, const uint8_t *results)
{
    KZ_UNINITIALIZED struct kz_entry entries[KZ_DECODE_AHEAD];
    for (uint32_t i = 0; i < batch->count; i++) {
        uint64_t index = batch->first_index + i;
        uint32_t at = i % KZ_DECODE_AHEAD;
        struct kz_outcome outcome;
        if (at == 0 && kz_apply_decode(core, batch, i, batch->count, entries) == 0) return;
        if (!kz_apply_entry(core, index, kz_batch_term(batch, i), &entries[at], &outcome)) return;
        if (outcome.result == results[i]) continue;
        kz_core_halt(core, KZ_CORRUPT,
                     "entry %llu has the result %s on replay, but the ledger stores %s: run "
                     "kezek-audit verify on this "
                     "node's directory",
                     (unsigned long long)index, kz_enum_name(&kz_result_names, outcome.result),
                     kz_enum_name(&kz_result_names, results[i]));
        return;
    }
}

static void finish_replay(struct kz_core *core)
{
    struct kz_startup_replay *replay = &core->replay;
    const struct kz_core_ledger *ledger = &core->options.ledger;
    const struct kz_driver_start start = {
        .vote = core->vote,
        .applied = core->applied,
        .applied_time = kz_machine_time(core->machine),
        .last_index = ledger->last_index,
        .runs = ledger->runs,
        .run_count = ledger->run_count,
        .membership = core->applied > 0 ? core->members.record : NULL,
        .membership_size = core->members.record_size,
        .membership_index = core->members_index,
        .tail = replay->tail,
        .tail_count = replay->tail_count,
    };
    kz_core_log(core, KZ_LEVEL_INFO, "replayed applied=%llu last=%llu",
                (unsigned long long)core->applied, (unsigned long long)ledger->last_index);
    kz_bootstrap_start_raft(core, &start);
    kz_startup_replay_finish(core);
}

/* Logs the progress of a long replay, once every PROGRESS_MS. */
static void log_progress(struct kz_core *core)
{
    uint64_t last = core->options.ledger.last_index;
    if (core->now_ms < core->replay.logged_ms + PROGRESS_MS) return;

    core->replay.logged_ms = core->now_ms;
    kz_core_log(core, KZ_LEVEL_INFO, "replaying applied=%llu last=%llu percent=%llu",
                (unsigned long long)core->applied, (unsigned long long)last,
                (unsigned long long)(100 * core->applied / last));
}

void kz_startup_replay_on_loaded(struct kz_core *core, struct kz_batch *batch,
                                 const uint8_t *results)
{
    struct kz_startup_replay *replay = &core->replay;
    uint64_t first = replay->next;
    if (batch == NULL || batch->first_index != first) {
        kz_core_halt(core, KZ_IO, "the ledger cannot be read from entry %llu on: check the disk",
                     (unsigned long long)first);
        return;
    }
    replay->next = kz_batch_end(batch);
    load_next(core);
    if (first <= core->options.ledger.applied)
        replay_batch(core, batch, results);
    else
        keep_tail(replay, batch);
    log_progress(core);
}

/* ---- Starting and finishing the replay ---- */

/* Returns true if every other member has accepted or refused this node, or if two election timeouts
 * have passed. */
static bool have_peers_responded(struct kz_core *core)
{
    const struct kz_membership_fields *members = &core->dialed.fields;
    uint64_t waited_ms = core->now_ms - core->replay.begun_ms;
    if (waited_ms >= 2 * (uint64_t)core->options.election_timeout_ms) return true;
    for (unsigned i = 0; i < members->count; i++) {
        if (members->members[i].id == core->options.id) continue;
        const struct kz_peer *peer = kz_peers_find(core, members->members[i].id);
        if (peer == NULL || !(peer->has_accepted_hello || peer->reports_rollback)) return false;
    }
    return true;
}

void kz_startup_replay_run(struct kz_core *core)
{
    struct kz_startup_replay *replay = &core->replay;
    if (core->phase != KZ_REPLAYING) return;
    if (replay->next == 0) {
        replay->next = core->applied + 1;
        replay->begun_ms = core->now_ms;
        replay->logged_ms = core->now_ms;
        load_next(core);
    }
    if (!have_peers_responded(core) ||
        !kz_core_check(core, core->rollback_report.status, &core->rollback_report))
        return;
    if (replay->next > core->options.ledger.last_index) finish_replay(core);
}

void kz_startup_replay_finish(struct kz_core *core)
{
    struct kz_startup_replay *replay = &core->replay;
    for (uint32_t i = 0; i < replay->tail_count; i++)
        kz_batch_release(replay->tail[i]);
    free(replay->tail);
    replay->tail = NULL;
    replay->tail_count = 0;
}
