/* SPDX-License-Identifier: Apache-2.0 */
/* Access to libraft's record of terms, struct raft_trail, which holds the last index of each run of
 * entries with equal terms. raft.h declares the struct, but it is not a documented interface. Only
 * this file uses it, and the version of libraft is pinned.
 *
 * The runs are stored in a ring buffer. They occupy the slots from `front` up to, but excluding,
 * `back`, modulo `size`.
 */
#include "node/core/raft/driver_internal.h"

/* The number of slots to allocate in libraft's ring buffer of terms beyond those in use, so that
 * the buffer does not start full. */
#define SLOTS_SPARE 4

/* A run of consecutive entries with the same term. */
struct run {
    uint64_t first;
    uint64_t term;
};

/* Returns the run that contains entry INDEX, or a zeroed run if there is no such entry. */
static struct run run_of(const struct raft_trail *trail, uint64_t index)
{
    struct run run = {0, 0};
    if (index <= trail->offset) return run;

    for (unsigned slot = trail->back; slot != trail->front;) { /* Most lookups are near the end. */
        slot = (slot > 0 ? slot : trail->size) - 1;
        if (trail->records[slot].index < index) {
            if (run.term != 0) run.first = trail->records[slot].index + 1;
            break;
        }
        run = (struct run){trail->offset + 1, trail->records[slot].term};
    }
    return run;
}

uint64_t kz_driver_term_at(const struct kz_driver *driver, uint64_t index)
{
    return run_of(&driver->raft.trail, index).term;
}

uint64_t kz_term_history_run_start(const struct raft *raft, uint64_t index)
{
    return run_of(&raft->trail, index).first;
}

void kz_term_history_extend(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
                            uint64_t last_index)
{
    struct raft_trail *trail = &raft->trail;
    if (run_count == 0) return;

    raft_free(trail->records);
    trail->records = raft_calloc(run_count + SLOTS_SPARE, sizeof *trail->records);
    trail->size = run_count + SLOTS_SPARE;
    trail->front = 0;
    trail->back = run_count;
    trail->offset = 0;
    for (uint32_t i = 0; i < run_count; i++) {
        bool is_last = i + 1 == run_count;
        trail->records[i].index = is_last ? last_index : runs[i + 1].first_index - 1;
        trail->records[i].term = runs[i].term;
    }
}
