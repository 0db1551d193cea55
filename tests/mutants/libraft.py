# SPDX-License-Identifier: Apache-2.0
"""Removes each workaround for libraft in turn. A mutant's description is the name of the test that must then fail."""
from __future__ import annotations

import os
import pathlib
import re
import subprocess

import plant

INTERNALS = plant.ROOT / "node/core/raft/libraft_internals.c"
TESTS = plant.ROOT / "tests/node/core/raft"

MUTANTS = [
    # The accesses to libraft's internal state.
    ("tracer-stays: libraft_prints_nothing_even_if_its_tracing_is_requested",
     "raft->tracer = NULL;", ""),
    ("term-stays: a_lone_voter_begins_a_new_term_each_time_that_it_elects_itself",
     "raft->current_term++;", ""),
    ("no-own-vote: a_lone_voter_begins_a_new_term_each_time_that_it_elects_itself",
     "raft->voted_for = raft->id;", ""),
    ("no-second-pre-vote: a_failed_election_is_repeated_as_a_pre_vote_without_the_earlier_votes",
     "raft->candidate_state.in_pre_vote = true;", ""),
    ("disrupts-again: a_failed_election_is_repeated_as_a_pre_vote_without_the_earlier_votes",
     "raft->candidate_state.disrupt_leader = false;", ""),
    ("leader-remembered: a_standby_votes_once_its_leader_is_silent_but_stays_a_standby",
     "raft->follower_state.current_leader.id = 0;", ""),
    ("address-remembered: a_write_that_ends_after_the_leader_was_forgotten_is_not_acknowledged",
     "raft_free(raft->follower_state.current_leader.address);\n    raft->follower_state.current_leader.address = NULL;",
     "(void)raft;"),
    ("timer-unread: a_follower_refuses_votes_while_it_may_have_a_leader",
     "return raft->election_timer_start;", "return 0 * raft->id;"),
    ("timer-runs-on: a_postponed_election_does_not_start",
     "raft->election_timer_start = now_ms;", "(void)now_ms;"),
    ("standby-abstains: a_standby_votes_once_its_leader_is_silent_but_stays_a_standby",
     "server->role = role;", "(void)role;"),
    ("outdated-configuration: a_committed_membership_stays_when_the_next_one_is_replaced",
     "raft_configuration_close(&raft->configuration);\n    raft->configuration = configuration;",
     "raft_configuration_close(&configuration);"),
    ("appended-is-stored: an_entry_is_applied_only_when_it_is_committed_and_durable",
     "return raft->last_stored;", "return raft_last_index((struct raft *)(uintptr_t)raft);"),
    ("match-unread: a_rejection_skips_the_conflicting_term_but_no_entry_that_matches",
     "return raft->follower_state.match;", "return 0;"),
    ("trail-unread: a_restart_keeps_the_log_and_commits_only_the_applied_entries",
     "run.term = trail->records[slot].term;", "run.term = raft_current_term(raft);"),
    ("terms-not-restored: entries_from_before_a_restart_are_streamed_too",
     "kz_libraft_restore_terms(driver->raft, start->runs, start->run_count, start->last_index);", ""),

    # The workarounds that need only libraft's interface.
    ("term-stays-at-start: a_lone_voter_leads_a_new_term_at_each_start",
     ".term = start->vote.term + 1,", ".term = start->vote.term,"),
    ("lone-voter-takes-over: a_lone_voter_ignores_timeout_now",
     "    case RAFT_TIMEOUT_NOW:\n        if (", "    case RAFT_TIMEOUT_NOW:\n        if (false && "),
    ("change-inside-frame: a_membership_begins_a_frame",
     "if (membership && !(i == from && is_frame_empty)) break;", "(void)membership, (void)is_frame_empty;"),
    ("no-barrier: each_leader_begins_with_one_barrier_of_the_time_before",
     "if (driver->led_term == 0 || driver->term_first_index != 0) return;", "return;"),
    ("foreign-barrier: entries_of_earlier_terms_are_committed_only_with_the_barrier",
     "update->entries.batch[0].type == RAFT_BARRIER", "false"),
    ("commit-falls: the_commit_index_never_decreases",
     "if (raft_commit_index(driver->raft) <= driver->commit) return;", ""),
    ("retry-by-one: a_tail_that_nobody_else_has_is_replaced_in_a_few_round_trips",
     "if (hint < result->last_log_index) result->last_log_index = hint;", ""),
    ("late-rejection: a_late_rejection_does_not_lead_back_behind_what_matches",
     "result->rejected <= kz_driver_match(driver, peer)", "false"),
    ("old-term-passed-on: the_leader_of_an_old_term_is_rejected_and_changes_nothing",
     "if (append->term < raft_current_term(driver->raft)) {", "if (false) {"),
    ("commit-not-announced: a_commit_is_announced_unless_entries_have_carried_it",
     "kz_feeds_announce_commit(driver);", ""),
    ("no-extra-heartbeat: a_quiet_follower_also_gets_a_heartbeat_and_a_silent_one_no_entries",
     "|| needs_heartbeat(driver, feed))", "|| (false && needs_heartbeat(driver, feed)))"),
    ("term-not-reported: a_pre_vote_changes_nothing_and_its_refusal_reports_the_higher_term",
     "if (result->term < term) result->term = term;", "(void)result, (void)term;"),
    ("vote-for-any-role: a_vote_is_ignored_by_a_node_that_is_not_a_candidate",
     "if (raft_state(driver->raft) != RAFT_CANDIDATE) return false;", ""),
    ("early-timeout-now: a_successor_gets_one_timeout_now_when_it_has_all_entries",
     "if (is_due && match < request->timeout_now.last_log_index) return;", ""),
]

TEST_OF = dict(mutant[0].split(": ") for mutant in MUTANTS)
PROGRAM_OF = {test: file.stem for file in TESTS.glob("test_*.c")
              for test in re.findall(r"^static void\s(\w+)\(void \*\*", file.read_text(), re.MULTILINE)}
PROGRAMS = sorted({PROGRAM_OF[test] for test in TEST_OF.values() if test in PROGRAM_OF})


def find_misfits() -> list[str]:
    """Returns a message for each test that does not exist, and for each access that no mutant removes."""
    misfits = [f"{name}: {TESTS.name} has no test {test}" for name, test in TEST_OF.items() if test not in PROGRAM_OF]
    definitions = re.findall(r"(?:Test: (\w+) \*/\n)?^\w[^\n(]*\b(kz_libraft_\w+)\(", INTERNALS.read_text(), re.M)
    for test, function in definitions:
        if function != "kz_libraft_destroy" and test not in TEST_OF.values():
            misfits.append(f"{function}: its comment must end with a test that a mutant in libraft.py makes fail")
    return misfits


def find_failure(programs: pathlib.Path) -> str | None:
    """Runs the test of the mutant in PROGRAMS, or all tests if there is no mutant. Describes the first failure."""
    preload = programs / "one_case.so"
    plant.Copy.run("cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", preload, plant.ROOT / "tests/mutants/one_case.c")
    for test in [TEST_OF[programs.name]] if programs.name in TEST_OF else TEST_OF.values():
        done = subprocess.run([programs / PROGRAM_OF[test]], capture_output=True, text=True, check=False,
                              env=os.environ | {"LD_PRELOAD": str(preload), "KZ_CASE": test})
        if done.returncode != 0:
            return (done.stderr.splitlines() or [f"exit code {done.returncode}"])[0]
    return None
