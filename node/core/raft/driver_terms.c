/* SPDX-License-Identifier: Apache-2.0 */
/* libraft's record of terms, struct raft_trail: the last index of each run of equal terms. raft.h
 * declares it, but it is no documented interface. So only this file touches it, and the version of
 * libraft is pinned.
 *
 * The runs are in a ring: slot (front + i) modulo size, from front up to back. */
#include "node/core/raft/driver_internal.h"

/* Slots beyond those in use, so that the ring is never full. */
#define SLOTS_SPARE 4

/* Entries of one term. */
struct run {
    uint64_t first;
    uint64_t term;
};

/* Returns: the run that holds INDEX; all zero when there is no such entry. */
static struct run run_of(const struct raft_trail *trail, uint64_t index)
{
    struct run run = {0, 0};
    if (index <= trail->offset) return run;

    for (unsigned slot = trail->back; slot != trail->front;) { /* most look-ups are near the end */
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

uint64_t kz_trail_run_start(const struct raft *raft, uint64_t index)
{
    return run_of(&raft->trail, index).first;
}

void kz_trail_extend(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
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
