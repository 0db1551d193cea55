/* SPDX-License-Identifier: Apache-2.0 */
/* The terms and indexes with which a node enters Raft: after a replay of its ledger, after founding
 * a cluster, and after joining one. */
#include "tests/node/core/scripted/script.h"

#include "node/core/peers/identity_pins.h"

#define LAST (FIRST_INDEX - 1)

static bool runs_raft(void)
{
    return script.core->phase == KZ_RUNNING;
}

/* ---- The replay ---- */

static void assert_load(uint64_t first, uint64_t last, bool with_results)
{
    assert_int_equal(script.load.first, first);
    assert_int_equal(script.load.count_max, last + 1 - first);
    assert_int_equal(script.load.with_results, with_results);
}

static void load(uint64_t first, uint64_t last, const uint8_t *results)
{
    deliver((struct kz_event){.type = KZ_EVENT_LOADED,
                              .ticket = script.load.ticket,
                              .batch = stored_entries(first, last),
                              .results = results});
}

static void a_replay_applies_only_the_entries_with_stored_results(void **state)
{
    static const uint8_t result = KZ_RESULT_OK;
    (void)state;
    for (unsigned applied = 0; applied <= LAST; applied++) {
        start_with(&(struct script_options){
            .roles = "Vvv", .holds_loads = true, .unapplied_count = LAST - applied});
        for (uint64_t index = 1; index <= LAST; index++) {
            assert_false(runs_raft());
            assert_load(index, index <= applied ? applied : LAST, index <= applied);
            load(index, index, index <= applied ? &result : NULL);
        }
        assert_true(runs_raft());
        uint64_t committed = applied > 0 ? applied : 1; /* All founders have the same entry 1. */
        assert_int_equal(metrics().applied_index, committed);
        assert_int_equal(metrics().last_index, LAST);
        assert_int_equal(kz_driver_commit_index(script.core->driver), committed);
        assert_true(kz_pins_is_marked(script.core));
    }
}

static void a_leader_may_replace_the_entries_after_the_replay(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .unapplied_count = 1});
    take_over(2);
    commit(replicate(territory(1), 1));
    assert_int_equal(metrics().applied_index, LAST);
    assert_int_equal(script.core->applied_term, script.term);
}

static void a_replay_halts_at_a_result_that_differs(void **state)
{
    (void)state;
    for (uint64_t index = 1; index <= LAST; index++) {
        uint8_t results[LAST] = {KZ_RESULT_OK};
        results[index - 1] = KZ_RESULT_OK + 1;
        start_with(&(struct script_options){.roles = "V", .holds_loads = true});
        load(1, LAST, results);
        assert_int_equal(script.update.halt.status, KZ_CORRUPT);
        assert_int_equal(script.core->applied, index);
        assert_int_equal(script.core->role, KZ_FOLLOWER);
    }
}

static void a_replay_halts_rather_than_skip_or_repeat_an_entry(void **state)
{
    static const uint8_t results[LAST] = {KZ_RESULT_OK};
    (void)state;
    for (uint64_t first = 1; first <= LAST; first++) {
        start_with(&(struct script_options){.roles = "V", .holds_loads = true});
        load(1, 1, results);
        if (first != 2)
            load(first, LAST, results);
        else
            deliver((struct kz_event){
                .type = KZ_EVENT_LOADED, .ticket = script.load.ticket, .status = KZ_IO});
        assert_int_equal(script.update.halt.status, KZ_IO);
        assert_int_equal(script.core->applied, 1);
    }
}

static void a_restarted_node_keeps_its_vote_and_the_terms_and_time_of_its_entries(void **state)
{
    (void)state;
    for (unsigned unapplied = 0; unapplied < 2; unapplied++) {
        start_with(&(struct script_options){.roles = "Vvv",
                                            .vote = {.term = 5, .voted_for = 2},
                                            .last_term = 3,
                                            .last_time = 777,
                                            .unapplied_count = unapplied});
        assert_int_equal(script.core->applied_term, unapplied > 0 ? 1 : 3);
        assert_int_equal(kz_driver_term_at(script.core->driver, LAST - 1), 1);
        assert_int_equal(kz_driver_term_at(script.core->driver, LAST), 3);
        assert_int_equal(kz_driver_last_time(script.core->driver), 777);
        for (uint64_t id = 3; id >= 2; id--) {
            request_vote(id, 5);
            assert_int_equal(script.peers[id].vote.term, 5);
            assert_int_equal(script.peers[id].vote.vote_granted, id == 2);
        }
    }
}

static void the_stored_term_must_reach_that_of_the_last_entry(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .last_term = 3});
    struct kz_core_options options = script.core->options;
    for (unsigned is_marked = 0; is_marked < 2; is_marked++) {
        if (is_marked) options.identity = script.core->identity;
        for (options.vote.term = 0; options.vote.term <= 4; options.vote.term++) {
            struct kz_core *core = NULL;
            assert_int_equal(kz_core_create(&options, &core, NULL),
                             options.vote.term >= 3 ? KZ_OK : KZ_MISMATCH);
            kz_core_destroy(core);
        }
    }
}

/* ---- The peers' say in a start ---- */

static void replay_without(const char *roles, uint64_t absent_id)
{
    start_with(
        &(struct script_options){.roles = roles, .absent_id = absent_id, .holds_loads = true});
    complete_load();
    assert_false(runs_raft());
}

static void raft_waits_two_election_timeouts_for_any_member(void **state)
{
    static const char *const clusters[] = {"Vs", "Vv", "Vvv", "vVvs", "vvvV-v"};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        uint64_t absent_id = strlen(clusters[i]);
        replay_without(clusters[i], absent_id);
        connect_peer(absent_id);
        assert_true(runs_raft());

        replay_without(clusters[i], absent_id);
        script.peers[absent_id].is_silent = true;
        connect_peer(absent_id);
        pass(2 * ELECTION_MS - 1);
        assert_false(runs_raft());
        pass(1);
        assert_true(runs_raft());
    }
}

static void report_rollback(uint64_t id)
{
    uint8_t bytes[KZ_PEER_SMALL_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    kz_peer_refused_encode(&writer, KZ_REFUSED_ROLLED_BACK, "rolled back");
    deliver_frame(script.peers[id].dialed, &writer, 0);
}

/* Peers 2 to LAST_REPORTER report a rollback, and the others accept the node. */
static void check_rollback(const char *roles, uint64_t last_reporter, bool is_final)
{
    replay_without(roles, strlen(roles));
    for (uint64_t id = 2; id <= last_reporter; id++) {
        if (id == strlen(roles)) {
            script.peers[id].is_silent = true;
            connect_peer(id);
        }
        /* The script has connected the earlier peers, whose acceptance is taken back here. */
        kz_peers_find(script.core, id)->has_accepted_hello = false;
        assert_false(script.update.halted);
        report_rollback(id);
    }
    if (last_reporter < strlen(roles)) {
        assert_false(script.update.halted);
        connect_peer(strlen(roles));
    }
    const struct kz_pinned_peer *mark = kz_pins_find(script.core, script.id);
    assert_false(runs_raft());
    assert_string_equal(script.update.halt.text, "node 2 refuses this node: rolled back");
    assert_int_equal(mark != NULL && !kz_has_request(mark->incarnation), is_final);
}

static void one_report_of_a_rollback_ends_a_start_and_a_majority_ends_the_directory(void **state)
{
    (void)state;
    check_rollback("Vs", 2, false);
    check_rollback("Sv", 2, true);
    check_rollback("Vv", 2, false);
    check_rollback("Vvv", 2, false);
    check_rollback("Vvv", 3, true);
    check_rollback("Vssvv", 4, false);
    check_rollback("Vvvss", 3, true);
    check_rollback("Vvvv", 3, false);
    check_rollback("Vvvv", 4, true);
    check_rollback("Vvvvv", 3, false);
    check_rollback("Vvvvv", 4, true);
}

/* ---- The first entry ---- */

static void agree(uint64_t id, bool differs)
{
    memcpy(script.peers[id].state.first, script.core->own.first, KZ_ID_SIZE);
    script.peers[id].state.first[KZ_ID_SIZE - 1] ^= differs;
    send_hello(id);
}

static void send_first_entry(const char *roles)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint8_t bytes[KZ_FRAME_HEADER_SIZE + KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    const struct kz_entry entry = membership_of(roles);
    size_t size = roles[0] != '\0' ? kz_record_encode(&entry, record, sizeof(record)) : 0;
    kz_peer_first_entry_encode(&writer, record, size);
    send_frame(2, &writer);
}

static void founders_agree_and_then_store_the_term_before_the_first_entry(void **state)
{
    static const char *const clusters[] = {"Vv", "Vvv", "Vvvv", "Vvvvv"};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        uint64_t count = strlen(clusters[i]);
        start_with(&(struct script_options){.roles = clusters[i], .is_empty = true});
        script.holds_vote = script.holds_writes = true;
        for (uint64_t id = 2; id <= count; id++)
            agree(id, id == count);
        assert_int_equal(script.written_vote.term, 0);
        agree(count, false);
        assert_int_equal(script.written_vote.term, 1);
        assert_int_equal(script.written_vote.voted_for, 0);
        assert_int_equal(script.write_count, 0);

        script.holds_vote = false;
        store_vote();
        assert_int_equal(script.writes[0].batch->first_index, 1);
        assert_int_equal(kz_batch_term(script.writes[0].batch, 0), 1);
        assert_false(runs_raft() || kz_pins_is_marked(script.core));
        store(1);
        assert_true(runs_raft() && kz_pins_is_marked(script.core));
        assert_int_equal(metrics().last_index, 1);
        assert_int_equal(kz_driver_term_at(script.core->driver, 1), 1);
        assert_int_equal(kz_member_voters(kz_core_members(script.core)), count);
    }
}

static void no_cluster_is_founded_with_a_node_that_has_a_ledger_or_has_left(void **state)
{
    (void)state;
    for (unsigned has_left = 0; has_left < 2; has_left++) {
        start_with(&(struct script_options){.roles = "Vvv", .is_empty = true});
        agree(2, false);
        gather();
        script.peers[3].state.empty = has_left;
        agree(3, false);
        if (has_left) disconnect_peer(3);
        run();
        assert_int_equal(script.core->phase, KZ_BOOTSTRAPPING);
    }
}

static void an_empty_node_stores_the_first_entry_only_as_a_founder(void **state)
{
    static const struct {
        const char *founders;
        bool joins;
        bool runs_raft;
        uint64_t last_index;
    } cases[] = {{"vvv", false, true, 1},
                 {"vvv", true, true, 0},
                 {"", false, true, 0},
                 {"-vv", false, false, 0}};
    static const struct kz_vote vote = {.term = 4, .voted_for = 3};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        start_with(&(struct script_options){
            .roles = "Vvv", .is_empty = true, .joins = cases[i].joins, .vote = vote});
        send_first_entry(cases[i].founders);
        assert_int_equal(runs_raft(), cases[i].runs_raft);
        assert_int_equal(kz_pins_is_marked(script.core), cases[i].last_index > 0);
        if (!runs_raft()) continue;
        send_first_entry("vvv"); /* It comes too late to have an effect. */
        assert_int_equal(metrics().last_index, cases[i].last_index);
        assert_int_equal(metrics().term, vote.term);
        assert_int_equal(script.core->vote.voted_for, vote.voted_for);
    }
}

static void the_first_entry_is_sent_only_while_it_is_the_membership(void **state)
{
    struct scripted_peer *peer = &script.peers[3];
    (void)state;
    start("Vvv");
    peer->state.empty = true;
    send_hello(3);
    assert_int_equal(peer->founder_count, 3);
    take_over(2);
    commit(replicate(membership_of("Vvvs"), 1));
    send_hello(3);
    assert_int_equal(peer->counts[KZ_PEER_FIRST_ENTRY], 2);
    assert_int_equal(peer->founder_count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_replay_applies_only_the_entries_with_stored_results),
        SCRIPTED(a_leader_may_replace_the_entries_after_the_replay),
        SCRIPTED(a_replay_halts_at_a_result_that_differs),
        SCRIPTED(a_replay_halts_rather_than_skip_or_repeat_an_entry),
        SCRIPTED(a_restarted_node_keeps_its_vote_and_the_terms_and_time_of_its_entries),
        SCRIPTED(the_stored_term_must_reach_that_of_the_last_entry),
        SCRIPTED(raft_waits_two_election_timeouts_for_any_member),
        SCRIPTED(one_report_of_a_rollback_ends_a_start_and_a_majority_ends_the_directory),
        SCRIPTED(founders_agree_and_then_store_the_term_before_the_first_entry),
        SCRIPTED(no_cluster_is_founded_with_a_node_that_has_a_ledger_or_has_left),
        SCRIPTED(an_empty_node_stores_the_first_entry_only_as_a_founder),
        SCRIPTED(the_first_entry_is_sent_only_while_it_is_the_membership),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
