/* SPDX-License-Identifier: Apache-2.0 */
/* The Merkle root of all positions, for a replay that needs it at many entries. The hasher reads
 * only the queues that have changed since the previous root, and hashes only their changed parts.
 * It keeps about 8 bytes per waiting application and 120 bytes per queue, and one memo. */
#ifndef KZ_POSITIONS_POSITION_HASHER_H
#define KZ_POSITIONS_POSITION_HASHER_H

#include "log/merkle/queue_position_tree.h"
#include "statemachine/rules/machine.h"

/* A zero-initialized struct is ready for use. */
struct kz_position_hasher {
    struct kz_hashed_queue *queues; /* Indexed by slot. */
    uint32_t *slots;                /* In the order of the tree's leaves. */
    uint32_t count;
    bool has_root; /* True if no queue has changed since `root` was computed. */
    uint8_t root[KZ_LEAF_HASH_SIZE];
    struct kz_positions_memo *memo;
    uint64_t hashed_count; /* The number of positions that all calls together have hashed. */
};

/* Computes what kz_positions_root() gives for the present state of MACHINE, which must be the same
 * object in every call. Returns the number of non-empty queues. If that is 0, OUT_ROOT is zeroed,
 * as it is in a checkpoint. */
uint32_t kz_position_hasher_root(struct kz_position_hasher *hasher,
                                 const struct kz_machine *machine,
                                 uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

void kz_position_hasher_finish(struct kz_position_hasher *hasher);

#endif
