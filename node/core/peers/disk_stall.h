/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether this node's disk is stalled or slow. A node with a stalled disk neither sends nor
 * receives Raft messages, so the others treat it like a node that has crashed. A node with a slow
 * disk still votes, but leaves the leadership and its clients to the others.
 *
 * A disk cannot be judged alone: if all disks are slow, another leader would be no faster. Each
 * node therefore reports its disk's latency in its hello, and compares it with that of the voters
 * that would have to continue without it. limits.h has the thresholds. */
#ifndef KZ_PEERS_DISK_STALL_H
#define KZ_PEERS_DISK_STALL_H

#include "node/core/core.h"

struct kz_disk_slowness {
    uint64_t timed_ms; /* The time of the last measurement, or 0 if there was none. */
    /* This grows while the disk is much slower than a quorum's, and otherwise shrinks. The disk is
     * slow from when the balance reaches KZ_DISK_SLOW_LASTING_MS until it is 0 again. */
    uint64_t balance_ms;
};

void kz_disk_stall_on_timing(struct kz_core *core, const struct kz_disk_timing *timing);

/* Returns true if LATENCY_MS far exceeds the latency of a quorum of the other voters' disks. */
bool kz_disk_stall_is_outpaced(struct kz_core *core, uint32_t latency_ms);

/* Returns true if this node's disk has recently been measured to be fast enough for a leader. */
bool kz_disk_stall_is_fast(const struct kz_core *core);

/* Returns the latency that the disks of the fastest connected quorum do not exceed, or 0 if no
 * quorum is connected. */
uint32_t kz_disk_stall_quorum_ms(struct kz_core *core);

/* Writes a sentence that says which operation has stalled, and what to do. */
void kz_disk_stall_describe(const struct kz_core *core, char out[static KZ_HEALTH_SIZE_MAX]);

#endif
