/* SPDX-License-Identifier: Apache-2.0 */
/* Creates the Raft driver and passes the existing ledger to libraft, in three parts:
 * 1. The entries that were already applied are represented by a Raft snapshot. This snapshot holds
 *    only an index, a term and a membership, so it must never be sent to another node.
 * 2. The remaining entries are passed as log entries.
 * 3. After libraft has started, the driver gives it the term of every entry, including the applied
 *    ones, so that it can replicate them too. */
#include "node/core/raft/driver_internal.h"

#include "statemachine/base/infallible_allocation.h"

/* ---- libraft's allocator ----
 *
 * These functions never fail (see infallible_allocation.h), because libraft 0.22.1 cannot handle a
 * failure. If an allocation fails while it decodes a configuration, it frees memory that it never
 * allocated (see restore.c in libraft).
 */

static void *heap_realloc(void *data, void *memory, size_t size)
{
    (void)data;
    return kz_alloc_resize(memory, size > 0 ? size : 1);
}

static void *heap_malloc(void *data, size_t size)
{
    return heap_realloc(data, NULL, size);
}

static void *heap_calloc(void *data, size_t count, size_t size)
{
    KZ_ASSERT(size == 0 || count <= SIZE_MAX / size);
    return memset(heap_malloc(data, count * size), 0, count * size);
}

static void heap_free(void *data, void *memory)
{
    (void)data;
    free(memory);
}

/* ---- Creation and destruction ---- */

struct kz_driver *kz_driver_create(const struct kz_driver_options *options)
{
    KZ_ASSERT(options->id > 0);
    KZ_ASSERT(options->heartbeat_ms > 0 && options->heartbeat_ms < options->election_timeout_ms);

    /* libraft needs aligned allocations only for its own file storage, which Kezek does not use. */
    static struct raft_heap heap = {
        .malloc = heap_malloc, .free = heap_free, .calloc = heap_calloc, .realloc = heap_realloc};
    raft_heap_set(&heap);

    struct kz_driver *driver = kz_alloc_resize(NULL, sizeof *driver);
    *driver = (struct kz_driver){
        .raft = kz_libraft_create(options->id),
        .id = options->id,
        .sink = options->sink,
        .heartbeat_ms = options->heartbeat_ms,
        .election_ms = options->election_timeout_ms,
        .election_min_ms = options->election_timeout_ms,
        .cache.bytes_max = options->cache_bytes,
        .frame = kz_alloc_resize(NULL, KZ_PEER_FRAME_SIZE_MAX),
    };

    uint64_t seed = options->seed ^ options->id * 0x9E3779B97F4A7C15u;
    raft_seed(driver->raft, (unsigned)(seed ^ seed >> 32)); /* Seed before setting the timeout. */
    raft_set_election_timeout(driver->raft, options->election_timeout_ms);
    raft_set_heartbeat_timeout(driver->raft, options->heartbeat_ms);
    raft_set_pre_vote(driver->raft, true);
    raft_set_max_inflight_entries(driver->raft, KZ_INFLIGHT_ENTRIES_MAX);
    return driver;
}

void kz_driver_destroy(struct kz_driver *driver)
{
    if (driver == NULL) return;
    kz_libraft_destroy(driver->raft);
    kz_tail_cache_finish(&driver->cache);
    kz_memberships_finish(&driver->memberships);
    free(driver->entries);
    free(driver->frame);
    free(driver);
}

/* ---- Startup ---- */

/* Copies the memberships and the tail of the log into the driver. Returns false if a membership
 * record is malformed. */
static bool adopt_log(struct kz_driver *driver, const struct kz_driver_start *start)
{
    struct kz_memberships *memberships = &driver->memberships;
    driver->commit = start->applied;
    driver->cache.floor = start->applied;
    driver->cache.floor_time = start->applied_time;
    if (start->applied > 0) {
        if (!kz_memberships_append(memberships, start->membership_index, start->membership,
                                   start->membership_size))
            return false;
        memberships->last->is_committed = true;
    }
    for (uint32_t i = 0; i < start->tail_count; i++) {
        if (!kz_memberships_take(memberships, start->tail[i], start->tail[i]->count)) return false;
        kz_tail_cache_append(&driver->cache, start->tail[i]);
    }
    return true;
}

/* Converts the COUNT entries in START that are not applied yet to an array of libraft's entries.
 * Returns NULL if COUNT is 0. libraft frees the array only if its RAFT_START event fails. */
static struct raft_entry *make_entries(const struct kz_driver_start *start, uint64_t count)
{
    if (count == 0) return NULL;

    struct raft_entry *entries = kz_alloc_resize(NULL, count * sizeof *entries);
    struct raft_entry *next = entries;
    for (uint32_t i = 0; i < start->tail_count; i++) {
        for (uint32_t j = 0; j < start->tail[i]->count; j++)
            *next++ = kz_driver_entry(start->tail[i], j, entries);
    }
    return entries;
}

/* Returns the term and the vote with which libraft starts. The only voter becomes the leader during
 * the RAFT_START event, and libraft would not begin a new term for that. */
static struct kz_vote starting_vote(struct kz_driver *driver, const struct kz_driver_start *start)
{
    if (!kz_membership_is_lone_voter(kz_driver_membership(driver), driver->id)) return start->vote;

    struct kz_vote vote = {.term = start->vote.term + 1, .voted_for = driver->id};
    driver->sink.vote(driver->sink.context, &vote);
    return vote;
}

static void start_libraft(struct kz_driver *driver, const struct kz_driver_start *start,
                          struct raft_update *update)
{
    uint64_t count = start->last_index - start->applied;
    struct raft_entry *entries = make_entries(start, count);
    struct raft_snapshot_metadata metadata = {
        .index = start->applied,
        .term = kz_terms_find(start->runs, start->run_count, start->applied),
        .configuration_index = start->membership_index};
    struct raft_event event = {.time = driver->now, .type = RAFT_START, .capacity = 1};
    struct kz_vote vote = starting_vote(driver, start);
    event.start.term = vote.term;
    event.start.voted_for = vote.voted_for;
    event.start.start_index = start->applied + 1;
    event.start.entries = entries;
    event.start.n_entries = (unsigned)count;
    if (start->applied > 0) {
        const struct kz_held_membership *applied = driver->memberships.last;
        while (!applied->is_committed)
            applied = applied->older;
        metadata.configuration = kz_membership_configuration(&applied->fields);
        event.start.metadata = &metadata;
    }
    int failed = raft_step(driver->raft, &event, update);
    KZ_ASSERT(failed == 0);

    for (uint64_t i = 0; i < count; i++)
        raft_free(entries[i].buf.base);
    free(entries);
    kz_libraft_restore_terms(driver->raft, start->runs, start->run_count, start->last_index);
}

enum kz_status kz_driver_start(struct kz_driver *driver, uint64_t now,
                               const struct kz_driver_start *start, struct kz_error *error)
{
    KZ_ASSERT((start->run_count == 0) == (start->last_index == 0));
    KZ_ASSERT(start->run_count == 0 || start->runs[start->run_count - 1].term <= start->vote.term);
    driver->now = now;
    driver->ticked = now;
    if (!adopt_log(driver, start)) {
        return kz_error_set(error, KZ_CORRUPT,
                            "cannot start Raft: a membership entry is malformed");
    }
    KZ_ASSERT(kz_tail_cache_end(&driver->cache) == start->last_index + 1);

    struct raft_update update = {0};
    start_libraft(driver, start, &update);
    KZ_ASSERT(raft_last_index(driver->raft) == start->last_index);
    KZ_ASSERT(kz_driver_stored_index(driver) == start->last_index);
    kz_driver_settle_start(driver, &update);
    return KZ_OK;
}
