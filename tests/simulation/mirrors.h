/* SPDX-License-Identifier: Apache-2.0 */
/* Clients that watch the ledger as a mirror does. A mirror connects to any node. When it loses the
 * connection, or its node falls behind, it resumes at another node with the hash of its last entry.
 *
 * Requirements:
 * 1. A mirror receives only committed entries, with their results, each once and in order.
 * 2. No node reports a rollback, because the simulation never restores a cluster.
 * 3. After the faults are healed, a mirror has every entry. It never leaves a member that has
 *    applied its next entry, so a watch that stalls is not hidden by a new connection. */
#ifndef KZ_TEST_MIRRORS_H
#define KZ_TEST_MIRRORS_H

#include "log/merkle/hash.h"
#include "tests/simulation/checks.h"

#define KZ_SIM_MIRRORS 2

struct kz_sim_mirror {
    struct kz_sim_client client;
    uint64_t node;
    uint64_t next;     /* The index of the entry that it needs, or 0 if it is not started. */
    uint64_t heard_ms; /* The time at which it last connected or received an entry. */
    bool has_hash;     /* True if `hash` is the leaf hash of the entry before `next`. */
    bool is_resuming;  /* True until it receives the first entry after that one. */
    uint8_t hash[KZ_LEAF_HASH_SIZE];
};

struct kz_sim_mirrors {
    const struct kz_checks *checks;
    struct kz_sim_mirror all[KZ_SIM_MIRRORS];
};

void kz_mirrors_init(struct kz_sim_mirrors *mirrors, const struct kz_checks *checks);
void kz_mirrors_finish(struct kz_sim_mirrors *mirrors);
/* Connects a mirror to NODE. NUMBER selects the mirror, and whether it resumes or starts again. */
void kz_mirrors_move(struct kz_sim_mirrors *mirrors, uint64_t node, uint64_t number);
/* Runs one millisecond. */
void kz_mirrors_run(struct kz_sim_mirrors *mirrors);
/* Returns a mirror that lacks a committed entry, or NULL. */
const struct kz_sim_mirror *kz_mirrors_find_incomplete(const struct kz_sim_mirrors *mirrors);

#endif
