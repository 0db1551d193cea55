/* SPDX-License-Identifier: Apache-2.0 */
/* The operations on libraft's internal state that its interface lacks. libraft_internals.c gives
 * the reason for each one. None of them may be called during raft_step(). */
#ifndef KZ_RAFT_LIBRAFT_INTERNALS_H
#define KZ_RAFT_LIBRAFT_INTERNALS_H

#include "log/log.h"

#include <raft.h>
#include <stdint.h>

/* Creates the instance of libraft for the node ID, without I/O and without tracing. */
struct raft *kz_libraft_create(uint64_t id);
void kz_libraft_destroy(struct raft *raft);

/* ---- Elections ---- */

/* Increments a follower's term, and votes for this node. The caller must persist both. */
void kz_libraft_raise_own_term(struct raft *raft);

/* Makes a candidate's next election begin with an ordinary pre-vote. */
void kz_libraft_return_to_pre_vote(struct raft *raft);

/* Makes a follower forget its leader until the next AppendEntries. */
void kz_libraft_forget_leader(struct raft *raft);

/* Returns the time at which the election timer was last restarted. */
uint64_t kz_libraft_election_timer_start_ms(const struct raft *raft);

/* Restarts the election timer of a follower or a candidate, and keeps its randomized timeout. */
void kz_libraft_restart_election_timer(struct raft *raft, uint64_t now_ms);

/* ---- The configuration ---- */

/* Sets the role of this node, which must be a member, to RAFT_VOTER or RAFT_STANDBY. */
void kz_libraft_set_own_role(struct raft *raft, int role);

/* Replaces a follower's current configuration. libraft takes the ownership of CONFIGURATION. */
void kz_libraft_replace_configuration(struct raft *raft, struct raft_configuration configuration);

/* ---- The log ---- */

/* Returns the index of the last entry that is durable on this node. */
uint64_t kz_libraft_stored_index(const struct raft *raft);

/* Returns the last index at which a follower's log is known to match its leader's, or 0. */
uint64_t kz_libraft_matched_index(const struct raft *raft);

/* Returns the run of entries with equal terms that contains entry INDEX, or a zeroed run if there
 * is no such entry. The cost is proportional to the number of later runs. */
struct kz_term_run kz_libraft_term_run(const struct raft *raft, uint64_t index);

/* Gives libraft the terms of all entries up to LAST_INDEX, which is its last index. Call this once,
 * directly after the RAFT_START event. */
void kz_libraft_restore_terms(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
                              uint64_t last_index);

#endif
