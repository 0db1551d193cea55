/* SPDX-License-Identifier: Apache-2.0 */
/* The replay loop. It takes chunks from a read-ahead thread, and decodes entries in small groups so
 * that the state machine can prefetch its data. */
#include "client/audit/replay.h"

#include "client/audit/audit.h"
#include "statemachine/base/arena.h"
#include "statemachine/base/uninitialized.h"

#include <inttypes.h>
#include <sys/random.h>

#define AHEAD 16 /* The number of entries that are decoded before the first of them is applied. */

static struct kz_arena *arena; /* The allocator for all state machines. It is never freed. */

struct kz_machine *kz_replay_machine(void)
{
    if (arena == NULL) arena = kz_arena_create();

    uint64_t seed = 0;
    ssize_t size = getrandom(&seed, sizeof seed, GRND_NONBLOCK);
    /* If no random seed is available, use a fixed one. The seed only defends against hash flooding,
     * and does not affect the results of the replay. */
    if (size != (ssize_t)sizeof seed) seed = 1;
    return kz_machine_create(arena == NULL ? &kz_allocator_system : &arena->allocator, seed);
}

/* Decodes up to AHEAD entries of BATCH, starting at FROM, and prefetches the data that MACHINE will
 * read for them. Stops before an invalid record. Returns the number of decoded entries. */
static uint32_t decode_ahead(const struct kz_batch *batch, uint32_t from,
                             const struct kz_machine *machine,
                             struct kz_entry out_entries[static AHEAD])
{
    uint32_t left = batch->count - from;
    uint32_t count = 0;
    while (count < AHEAD && count < left &&
           kz_read_ahead_decode(batch, from + count, &out_entries[count], NULL) == KZ_OK)
        count++;
    kz_machine_prefetch(machine, out_entries, count);
    return count;
}

/* Applies ENTRY, which is entry I of CHUNK, and checks that the rules give the same result as the
 * one stored in the ledger. */
static enum kz_status apply(const struct kz_replay *replay, const struct kz_read_ahead_chunk *chunk,
                            uint32_t i, const struct kz_entry *entry, struct kz_machine *machine,
                            struct kz_error *error)
{
    struct kz_outcome outcome;
    struct kz_actor_fields writer;
    bool has_writer = kz_machine_actor(machine, entry->actor, &writer);
    uint64_t index = chunk->batch->first_index + i;
    if (replay->before_step != NULL) replay->before_step(replay->context, machine, entry);
    enum kz_status status = kz_machine_apply(machine, index, entry, &outcome);
    if (status == KZ_NEWER) {
        return kz_error_set(error, KZ_NEWER,
                            "entry %" PRIu64 " activates rules version %" PRIu32
                            ", but this program supports only up to version %" PRIu32
                            ": upgrade kezek-audit",
                            index, entry->version.rules, kz_rules_known());
    }
    if (status != KZ_OK) {
        return kz_error_set(error, KZ_CORRUPT,
                            "entry %" PRIu64 " is bad: its time is before the previous entry's",
                            index);
    }
    uint8_t stored = chunk->results[i];
    if (stored != KZ_RESULT_NONE && stored != outcome.result) {
        return kz_error_set(error, KZ_CORRUPT,
                            "entry %" PRIu64 " is bad: its result is %s, but the rules give %s",
                            index, kz_enum_name(&kz_result_names, stored),
                            kz_enum_name(&kz_result_names, outcome.result));
    }
    bool has_root = chunk->roots != NULL && (entry->type == KZ_BARRIER || index == replay->to);
    struct kz_replay_step step = {
        .index = index,
        .entry = entry,
        .result = outcome.result,
        .machine = machine,
        .writer = has_writer ? &writer : NULL,
        .root = has_root ? chunk->roots[i] : NULL,
    };
    if (replay->on_step != NULL) status = replay->on_step(replay->context, &step, error);
    if (status == KZ_OK && replay->done != NULL) *replay->done = index;
    return status;
}

static enum kz_status apply_chunk(const struct kz_replay *replay,
                                  const struct kz_read_ahead_chunk *chunk,
                                  struct kz_machine *machine, struct kz_error *error)
{
    KZ_UNINITIALIZED struct kz_entry entries[AHEAD];
    enum kz_status status = KZ_OK;
    if (replay->before_chunk != NULL) replay->before_chunk(replay->context, chunk);
    for (uint32_t from = 0; from < chunk->batch->count && status == KZ_OK;) {
        uint32_t count = decode_ahead(chunk->batch, from, machine, entries);
        if (count == 0) return kz_read_ahead_decode(chunk->batch, from, &entries[0], error);
        for (uint32_t i = 0; i < count && status == KZ_OK; i++)
            status = apply(replay, chunk, from + i, &entries[i], machine, error);
        from += count;
    }
    return status;
}

static enum kz_status apply_all(const struct kz_replay *replay, struct kz_read_ahead *reader,
                                struct kz_machine *machine, struct kz_error *error)
{
    struct kz_read_ahead_chunk chunk;
    struct kz_progress_line progress = kz_progress_line_start(replay->verb, replay->to);
    enum kz_status status = KZ_OK;
    while (status == KZ_OK) {
        status = kz_read_ahead_next(reader, &chunk, error);
        if (status != KZ_OK) break;
        status = apply_chunk(replay, &chunk, machine, error);
        kz_read_ahead_chunk_finish(&chunk);
        kz_progress_line_show(&progress, kz_machine_applied(machine));
    }
    kz_progress_line_end(&progress);
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

enum kz_status kz_replay_continue(const struct kz_replay *replay, struct kz_machine *machine,
                                  struct kz_error *error)
{
    struct kz_read_ahead *reader = NULL;
    enum kz_status status = kz_read_ahead_start(
        replay->log, kz_machine_applied(machine) + 1, replay->to,
        replay->hash ? KZ_READ_AHEAD_HASHED : KZ_READ_AHEAD_RESULTS, &reader, error);
    if (status != KZ_OK) return status;

    kz_read_ahead_touch(reader, arena);
    status = apply_all(replay, reader, machine, error);
    kz_read_ahead_stop(reader);
    return status;
}

enum kz_status kz_replay_run(const struct kz_replay *replay, struct kz_machine **out_machine,
                             struct kz_error *error)
{
    struct kz_machine *machine = kz_replay_machine();
    enum kz_status status = kz_replay_continue(replay, machine, error);
    if (status != KZ_OK) {
        kz_machine_destroy(machine);
        return status;
    }
    *out_machine = machine;
    return KZ_OK;
}

bool kz_replay_check_territory(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    if (territory == 0 || kz_machine_territory(machine, territory, &fields, &policy)) return true;
    kz_report("there is no territory %" PRIu32 " as of entry %" PRIu64
              "; to list the territories, run: kezek-audit territory list --data DIR",
              territory, kz_machine_applied(machine));
    return false;
}
