/* SPDX-License-Identifier: Apache-2.0 */
/* One node's checkpoint and agreement modules, without Raft, a disk or a network. A test plays the
 * peers, the I/O shell and the clock, so it can stop on either side of each boundary. */
#ifndef KZ_TEST_LONE_CORE_H
#define KZ_TEST_LONE_CORE_H

#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/statemachine/base/testing.h"

#define NOTHING_DUE 0

/* A digest report that the node has sent. */
struct sent_report {
    unsigned count; /* The number of reports to this peer. The other fields describe the last. */
    struct kz_digest_value hashes;
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

/* What the node's other modules would answer, and what they were asked to do. */
struct surroundings {
    struct kz_membership_fields members; /* The last membership in the log. */
    uint64_t members_index;
    uint64_t waiting; /* If it is not 0, it replaces the number of waiting applications. */
    bool fails_to_send;
    bool fails_to_sign;
    unsigned signed_count;
    unsigned verified_count;
    unsigned refused_count;
    struct kz_link_state links[KZ_MEMBERS_MAX + 1]; /* Indexed by node id. */
    struct sent_report sent[KZ_MEMBERS_MAX + 1];
};

extern struct kz_core core;
extern struct surroundings around;

/* Makes node SELF the leader of a new cluster under version RULES of the rules. The VOTERS have the
 * ids from 1 on, and the STANDBYS follow them. An earlier cluster is discarded. */
void begin_with(uint64_t self, unsigned voters, unsigned standbys, uint32_t rules);
/* Does the same for node 1 and the newest rules. */
void begin(unsigned voters, unsigned standbys);
int end(void **state);

/* These apply the next entry, and return its index. Only `version` entries change the state. */
uint64_t apply_entry(const struct kz_entry *entry);
uint64_t apply(enum kz_entry_type type);

/* Runs the modules in the order of a node's step, until they have nothing left to do. */
void step(void);
/* Delivers Merkle roots for the barrier at index AT, as the I/O shell does. */
void deliver_roots(uint64_t at);
/* Applies a barrier, stores its result and delivers its roots. Returns the node's hashes. */
struct kz_digest_value hash_barrier(void);

/* Opens both links to node ID. */
struct kz_peer *connect_peer(uint64_t id);
void sign_as(uint64_t id, const struct kz_digest_value *hashes,
             uint8_t out_signature[static KZ_SIGNATURE_SIZE]);
/* Delivers node ID's report of HASHES, with its signature of SIGNED_HASHES unless that is NULL. */
void report(uint64_t id, const struct kz_digest_value *hashes,
            const struct kz_digest_value *signed_hashes);

/* Returns the `checkpoint` entry for HASHES, without signatures. */
struct kz_entry checkpoint_of(const struct kz_digest_value *hashes);
/* Returns the type of the entry that the leader would append now, or NOTHING_DUE. */
int due(void);
bool has_logged(const char *text);

#endif
