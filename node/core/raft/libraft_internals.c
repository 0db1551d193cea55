/* SPDX-License-Identifier: Apache-2.0 */
/* Every read and write of a member of libraft's `struct raft`. raft.h declares these members, but
 * they are not an interface, so review each function here before you change libraft's version.
 *
 * Each comment describes the behaviour of libraft 0.22.1 that makes the access necessary, with the
 * function of libraft's source that shows it, and names a test in tests/node/core/raft.
 *
 * Invariants:
 * 1. Other files only pass the instance to functions. tests/layers checks this.
 * 2. Each named test fails without the access. `tests/mutants/run libraft` checks this.
 * 3. The states of a follower, a candidate and a leader share a union, so a function that uses one
 *    of them asserts the role.
 */
#include "node/core/raft/libraft_internals.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

#if RAFT_VERSION_NUMBER != 2201
#error "the driver needs libraft 0.22.1: it relies on its struct layouts and ownership rules"
#endif

/* The number of slots to allocate in libraft's ring buffer of terms beyond those in use, so that
 * the buffer does not start full. */
#define SLOTS_SPARE 4

/* raft_init() installs a tracer, and no function removes it. That tracer makes every step format
 * its diagnostics. If LIBRAFT_TRACE is set, it also reads the clock and writes to standard error.
 *
 * Test: libraft_prints_nothing_even_if_its_tracing_is_requested */
struct raft *kz_libraft_create(uint64_t id)
{
    struct raft *raft = kz_alloc_zeroed(sizeof *raft);
    int failed = raft_init(raft, NULL, NULL, id, "");
    KZ_ASSERT(failed == 0);
    raft->tracer = NULL;
    return raft;
}

void kz_libraft_destroy(struct raft *raft)
{
    if (raft == NULL) return;
    raft_close(raft, NULL);
    free(raft);
}

/* ---- Elections ---- */

/* The only voter becomes the leader without an election, and therefore without a new term
 * (convertToCandidate). It would lead in a term that may already have had another leader. Only the
 * RAFT_START event can set the term.
 *
 * Test: a_lone_voter_begins_a_new_term_each_time_that_it_elects_itself */
void kz_libraft_raise_own_term(struct raft *raft)
{
    KZ_ASSERT(raft->state == RAFT_FOLLOWER);
    raft->current_term++;
    raft->voted_for = raft->id;
}

/* A candidate whose election times out repeats it without a pre-vote, and keeps the permission to
 * disrupt a leader that a leadership transfer gave it (timeoutCandidate). A candidate that can send
 * but not receive would raise its term forever, and after a transfer it would depose each leader.
 *
 * Test: a_failed_election_is_repeated_as_a_pre_vote_without_the_earlier_votes */
void kz_libraft_return_to_pre_vote(struct raft *raft)
{
    KZ_ASSERT(raft->state == RAFT_CANDIDATE);
    raft->candidate_state.in_pre_vote = true;
    raft->candidate_state.disrupt_leader = false;
}

/* A follower acknowledges a finished write if it has a leader's address, whatever that leader's id
 * is (sendAppendEntriesResult). Without an id, it would send the response to node 0.
 *
 * Test: a_write_that_ends_after_the_leader_was_forgotten_is_not_acknowledged */
static void forget_leader_address(struct raft *raft)
{
    raft_free(raft->follower_state.current_leader.address);
    raft->follower_state.current_leader.address = NULL;
}

/* A follower refuses to vote while it remembers a leader (recvRequestVote), and forgets the leader
 * only when it becomes a candidate (convertClearFollower). A standby never does, so it would refuse
 * forever.
 *
 * Test: a_standby_votes_once_its_leader_is_silent_but_stays_a_standby */
void kz_libraft_forget_leader(struct raft *raft)
{
    KZ_ASSERT(raft->state == RAFT_FOLLOWER);
    raft->follower_state.current_leader.id = 0;
    forget_leader_address(raft);
}

/* The driver needs to know for how long a follower's leader has been silent. raft_timeout() returns
 * only the sum of this time and a random timeout (electionTimerExpiration).
 *
 * Test: a_follower_refuses_votes_while_it_may_have_a_leader */
uint64_t kz_libraft_election_timer_start_ms(const struct raft *raft)
{
    return raft->election_timer_start;
}

/* libraft assumes that its messages leave at once, and no event restarts only the timer
 * (electionResetTimer). A node that holds its messages until its vote is durable would start the
 * next election before its peers could respond to this one.
 *
 * Test: a_postponed_election_does_not_start */
void kz_libraft_restart_election_timer(struct raft *raft, uint64_t now_ms)
{
    KZ_ASSERT(raft->state != RAFT_LEADER);
    raft->election_timer_start = now_ms;
}

/* ---- The configuration ---- */

/* A node that is a standby in its own configuration never grants a vote (electionVote). It may have
 * been promoted without knowing it, and the candidate may need its vote (Raft thesis, section 4.1).
 * The driver therefore makes it a voter while libraft handles a RequestVote.
 *
 * Test: a_standby_votes_once_its_leader_is_silent_but_stays_a_standby */
void kz_libraft_set_own_role(struct raft *raft, int role)
{
    KZ_ASSERT(raft_role(raft) >= 0);
    struct raft_server *server = raft->configuration.servers;
    while (server->id != raft->id)
        server++;
    server->role = role;
}

/* The commit of a configuration is ignored once a later one has arrived
 * (replicationApplyConfigurationChange). A truncation of the later one then restores an outdated
 * configuration (membershipRollback), in which libraft would count its quorums.
 *
 * Test: a_committed_membership_stays_when_the_next_one_is_replaced */
void kz_libraft_replace_configuration(struct raft *raft, struct raft_configuration configuration)
{
    KZ_ASSERT(raft->state == RAFT_FOLLOWER); /* Other roles have arrays that depend on it. */
    raft_configuration_close(&raft->configuration);
    raft->configuration = configuration;
}

/* ---- The log ---- */

/* A RAFT_PERSISTED_ENTRIES event must raise this index (stepPersistedEntries), and a truncation
 * lowers it (deleteConflictingEntries), but no function returns it. raft_last_index() includes the
 * entries that are still being written.
 *
 * Test: an_entry_is_applied_only_when_it_is_committed_and_durable */
uint64_t kz_libraft_stored_index(const struct raft *raft)
{
    return raft->last_stored;
}

/* After a rejection, the leader goes back only one entry per round trip (recvAppendEntries). The
 * driver makes it skip a whole term, but not the entries that already match. No function returns
 * this index, because raft_match_index() works only on a leader.
 *
 * Test: a_rejection_skips_the_conflicting_term_but_no_entry_that_matches */
uint64_t kz_libraft_matched_index(const struct raft *raft)
{
    KZ_ASSERT(raft->state == RAFT_FOLLOWER);
    return raft->follower_state.match;
}

/* No public function returns the term of an entry (TrailTermOf is private). The driver needs it for
 * the AppendEntries that it builds or validates, including entries that are only on the disk.
 *
 * The trail is a ring buffer with the last index and the term of each run. The runs occupy the
 * slots from `front` up to, but excluding, `back`, modulo `size`.
 *
 * Test: a_restart_keeps_the_log_and_commits_only_the_applied_entries */
struct kz_term_run kz_libraft_term_run(const struct raft *raft, uint64_t index)
{
    const struct raft_trail *trail = &raft->trail;
    struct kz_term_run run = {};
    if (index <= trail->offset) return run;

    for (unsigned slot = trail->back; slot != trail->front;) { /* Most lookups are near the end. */
        slot = (slot > 0 ? slot : trail->size) - 1;
        if (trail->records[slot].index < index) {
            if (run.term != 0) run.first_index = trail->records[slot].index + 1;
            break;
        }
        run.first_index = trail->offset + 1;
        run.term = trail->records[slot].term;
    }
    return run;
}

/* The RAFT_START event learns terms only from an array with one element per entry (RestoreEntries),
 * so the driver passes the applied entries as a snapshot. A leader that lacks the term of an entry
 * that a follower needs would send that snapshot (replicationProgress), which has no content.
 *
 * Test: entries_from_before_a_restart_are_streamed_too */
void kz_libraft_restore_terms(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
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
