/* SPDX-License-Identifier: Apache-2.0 */
/* What the voters' clocks say. Each node measures the clocks of all others, so each can tell
 * whether the leader's clock may stamp entries (timestamps.c).
 *
 * A demonstration's clock runs RATE times as fast. So do the differences between nodes and the
 * errors of their measurement: every tolerance here is multiplied by RATE.
 *
 * Invariants:
 * 1. A reading counts for KZ_CLOCK_FRESH_MS after it was taken, and never after a jump of our own
 *    wall clock.
 * 2. Nothing here reads a clock. */
#ifndef KZ_PEERS_CLOCK_SKEW_H
#define KZ_PEERS_CLOCK_SKEW_H

#include "statemachine/record/record.h"

#include <stdbool.h>
#include <stdint.h>

#define KZ_CLOCK_AGREE_MS  5000
#define KZ_CLOCK_JUMP_MS   1000
#define KZ_CLOCK_FRESH_MS  3500
#define KZ_CLOCK_PERIOD_MS 1000

/* A node's wall clock, as it was read last. */
struct kz_clock_reading {
    uint64_t node;
    int64_t ahead_ms;     /* of our own wall clock */
    uint64_t measured_ms; /* monotonic */
    bool synchronized;    /* by the word of that node's kernel */
};

struct kz_clock {
    uint32_t rate;
    bool started;
    uint64_t checked_ms; /* monotonic time of the last check … */
    int64_t checked_wall_ms;
    struct kz_clock_reading own; /* ahead by 0, and always fresh */
    uint8_t count;
    struct kz_clock_reading others[KZ_MEMBERS_MAX];
};

void kz_clock_init(struct kz_clock *clock, uint64_t self, uint32_t rate);

/* Compares the wall clock with the monotonic one since the last check, which moves on once a
 * second. Returns: how far the wall clock jumped, 0 for at most KZ_CLOCK_JUMP_MS. After a jump all
 * readings are forgotten. */
int64_t kz_clock_check(struct kz_clock *clock, uint64_t now_ms, int64_t wall_ms);

/* NODE's wall clock showed NODE_WALL_MS between the monotonic times SENT_MS and NOW_MS. */
void kz_clock_measured(struct kz_clock *clock, uint64_t node, bool synchronized, uint64_t sent_ms,
                       uint64_t now_ms, int64_t wall_ms, int64_t node_wall_ms);

/* Returns: the fresh reading of node ID; NULL when there is none. */
const struct kz_clock_reading *kz_clock_read(const struct kz_clock *clock, uint64_t now_ms,
                                             uint64_t id);

/* Returns: whether a majority of MEMBERS' voters agrees with node ID's clock within
 * KZ_CLOCK_AGREE_MS; with SYNCHRONIZED, counting only clocks that are. */
bool kz_clock_agrees(const struct kz_clock *clock, uint64_t now_ms,
                     const struct kz_membership_fields *members, uint64_t id, bool synchronized);

/* Returns: the earliest time that the clocks of a majority of MEMBERS' voters have not passed, when
 * our own shows WALL_MS; INT64_MAX while too few clocks are known. */
int64_t kz_clock_majority(const struct kz_clock *clock, uint64_t now_ms, int64_t wall_ms,
                          const struct kz_membership_fields *members);

#endif
