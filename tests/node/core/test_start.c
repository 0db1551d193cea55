/* SPDX-License-Identifier: Apache-2.0 */
/* Starts: the first one, one with a ledger, and those that must not be. */
#include "tests/simulation/sim.h"
#include "tests/simulation/sim_disk.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct kz_sim sim;

static int begin(void **state)
{
    (void)state;
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = 7, .nodes = 3});
    return 0;
}

static int end(void **state)
{
    (void)state;
    kz_sim_finish(&sim);
    return 0;
}

static uint64_t found(void)
{
    kz_sim_start_all(&sim);
    uint64_t leader = kz_sim_elect(&sim, 5000);
    assert_int_not_equal(leader, 0);
    assert_true(kz_sim_converge(&sim, 2000));
    kz_sim_run(&sim, 500);
    return leader;
}

static uint64_t fill(uint64_t leader, unsigned count)
{
    struct kz_sim_client client;
    kz_sim_connect(&sim, &client, leader);
    struct kz_entry entry = kz_sim_territory(1);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    for (unsigned i = 0; i < count; i++) {
        entry = kz_sim_application(100 + i, 100 + i);
        answer = kz_sim_ask(&client, &entry);
        assert_int_equal(answer.result, KZ_RESULT_OK);
    }
    kz_sim_disconnect(&client);
    return answer.index;
}

static uint64_t follower_of(uint64_t leader)
{
    return leader == 1 ? 2 : 1;
}

/* ---- The first start ---- */

static void a_single_node_founds_a_cluster(void **state)
{
    (void)state;
    sim.options.founders = 1;
    found();
}

static void three_empty_nodes_found_a_cluster(void **state)
{
    (void)state;
    found();
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(sim.nodes[id].disk.last >= 1);
        assert_int_equal(kz_record_type(sim.nodes[id].disk.entries[0].record), KZ_MEMBERSHIP);
        assert_int_equal(sim.nodes[id].disk.entries[0].size, sim.nodes[1].disk.entries[0].size);
        assert_memory_equal(sim.nodes[id].disk.entries[0].record,
                            sim.nodes[1].disk.entries[0].record, sim.nodes[1].disk.entries[0].size);
    }
}

static void two_of_three_empty_nodes_wait_for_the_third(void **state)
{
    (void)state;
    kz_sim_start(&sim, 1);
    kz_sim_start(&sim, 2);
    assert_int_equal(kz_sim_elect(&sim, 3000), 0);
    assert_int_equal(sim.nodes[1].disk.last, 0);
    kz_sim_start(&sim, 3);
    assert_int_not_equal(kz_sim_elect(&sim, 3000), 0);
}

static void every_node_pins_the_others_and_marks_itself(void **state)
{
    (void)state;
    found();
    for (uint64_t id = 1; id <= 3; id++) {
        const struct kz_identity *identity = &sim.nodes[id].disk.identity;
        assert_int_equal(identity->peer_count, 3);
        for (unsigned i = 0; i < 3; i++) {
            const struct kz_pinned_peer *pin = &identity->peers[i];
            assert_memory_equal(pin->incarnation, sim.nodes[pin->id].disk.identity.incarnation,
                                KZ_ID_SIZE);
        }
        assert_true(sim.nodes[id].disk.vote.term >= 1);
    }
}

static void the_first_entry_is_not_there_without_a_term(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    for (int i = 0; i < 100; i++) {
        kz_sim_run(&sim, 1);
        for (uint64_t id = 1; id <= 3; id++)
            if (sim.nodes[id].disk.last > 0) assert_int_equal(sim.nodes[id].disk.vote.term, 1);
    }
    assert_true(sim.nodes[1].disk.last > 0);
}

static void a_node_that_missed_the_founding_takes_part(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    while (sim.nodes[1].disk.last == 0 && sim.nodes[2].disk.last == 0 &&
           sim.nodes[3].disk.last == 0) {
        kz_sim_run(&sim, 1);
    }
    for (uint64_t id = 1; id <= 3; id++)
        if (sim.nodes[id].disk.last == 0) kz_sim_crash(&sim, id);
    kz_sim_run(&sim, 100);
    assert_int_not_equal(found(), 0);
}

/* The founder knows the first entry from its ledger alone. */
static void a_restarted_founder_has_the_first_entry_for_the_others(void **state)
{
    (void)state;
    sim.nodes[2].disk.full = sim.nodes[3].disk.full = true;
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 100);
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_crash(&sim, id);
    sim.nodes[2].disk.full = sim.nodes[3].disk.full = false;
    assert_int_equal(sim.nodes[1].disk.last, 1);
    assert_int_equal(sim.nodes[2].disk.last + sim.nodes[3].disk.last, 0);
    assert_int_not_equal(found(), 0);
}

static void nodes_with_different_lists_do_not_found(void **state)
{
    (void)state;
    kz_sim_start(&sim, 1);
    kz_sim_start(&sim, 2);
    sim.options.founders = 2;
    kz_sim_crash(&sim, 2);
    kz_sim_start(&sim, 2);
    sim.options.founders = 3;
    kz_sim_start(&sim, 3);
    kz_sim_run(&sim, 2000);
    for (uint64_t id = 1; id <= 3; id++)
        assert_int_equal(sim.nodes[id].disk.last, 0);
    assert_non_null(strstr(sim.nodes[1].last_error, "different --cluster lists"));
    assert_non_null(strstr(sim.nodes[2].last_error, "different --cluster lists"));
}

static void nodes_of_two_clusters_refuse_each_other(void **state)
{
    (void)state;
    memset(sim.nodes[2].disk.identity.cluster, 9, KZ_ID_SIZE);
    sim.nodes[2].disk.identity.id = 2;
    sim.nodes[2].disk.identity.incarnation[0] = 1;
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 1000);
    assert_non_null(strstr(sim.nodes[1].last_error, "belongs to cluster 0909"));
    assert_int_equal(sim.nodes[1].disk.last, 0);
}

/* ---- A start with a ledger ---- */

static void all_nodes_restart_with_their_ledgers(void **state)
{
    (void)state;
    uint64_t last = fill(found(), 50);
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_crash(&sim, id);
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    assert_true(kz_sim_converge(&sim, 3000));
    assert_true(kz_sim_figures(&sim, 1).applied_index > last);
}

static void a_long_ledger_is_replayed_by_strides(void **state)
{
    (void)state;
    found();
    uint64_t first = sim.nodes[1].disk.last + 1;
    struct kz_batch *batch = kz_batch_create(first, 9000, 9000 * 60);
    const struct kz_sim_entry *before = &sim.nodes[1].disk.entries[first - 2];
    struct kz_entry entry = {.type = KZ_CALENDAR, .time = kz_record_time(before->record)};
    uint8_t record[64];
    for (int i = 0; i < 9000; i++) {
        entry.calendar = (struct kz_calendar_fields){20000 + i, i % 2 == 0};
        size_t size = kz_record_encode(&entry, record, sizeof(record));
        memcpy(kz_batch_add(batch, sim.nodes[1].disk.vote.term, (uint32_t)size), record, size);
    }
    uint8_t results[9000] = {0};
    for (uint64_t id = 1; id <= 3; id++) {
        kz_sim_crash(&sim, id);
        struct kz_write_request order = {
            .batch = batch, .result_first = first, .results = results, .result_count = 8500};
        assert_int_equal(kz_sim_disk_write(&sim.nodes[id].disk, &order), KZ_OK);
    }
    kz_batch_release(batch);
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    assert_true(kz_sim_converge(&sim, 3000));
    assert_true(kz_sim_figures(&sim, 1).applied_index > first + 9000 - 1);
}

static void a_result_that_replay_does_not_give_halts(void **state)
{
    (void)state;
    uint64_t last = fill(found(), 5);
    kz_sim_run(&sim, 500);
    kz_sim_crash(&sim, 2);
    sim.nodes[2].disk.results[last - 1] = KZ_RESULT_DUPLICATE;
    kz_sim_disk_rewrite(&sim.nodes[2].disk);
    kz_sim_start(&sim, 2);
    kz_sim_run(&sim, 200);
    assert_true(sim.nodes[2].halted);
    assert_int_equal(sim.nodes[2].halt.status, KZ_CORRUPT);
    char expected[64];
    snprintf(expected, sizeof(expected), "entry %llu has the result ok", (unsigned long long)last);
    assert_non_null(strstr(sim.nodes[2].halt.text, expected));
}

static void an_imported_ledger_starts_from_its_last_term(void **state)
{
    (void)state;
    uint64_t last = fill(found(), 5);
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 3; id++) {
        struct kz_sim_node *node = &sim.nodes[id];
        kz_sim_crash(&sim, id);
        node->disk.identity.peer_count = 0;
        node->disk.vote = (struct kz_vote){.term = node->disk.entries[node->disk.last - 1].term};
    }
    kz_sim_start_all(&sim);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    assert_true(kz_sim_figures(&sim, 1).applied_index >= last);
}

/* ---- Losses ---- */

static void an_emptied_disk_under_an_old_id_is_refused(void **state)
{
    (void)state;
    uint64_t leader = found();
    uint64_t lost = follower_of(leader);
    kz_sim_crash(&sim, lost);
    kz_sim_wipe(&sim, lost);
    kz_sim_start(&sim, lost);
    kz_sim_run(&sim, 1000);
    assert_true(sim.nodes[lost].halted);
    assert_int_equal(sim.nodes[lost].halt.status, KZ_MISMATCH);
    assert_non_null(strstr(sim.nodes[lost].halt.text, "--replaces"));
    assert_int_equal(sim.nodes[lost].disk.vote.term, 0);
}

static void a_copied_directory_under_an_old_id_is_not_heard(void **state)
{
    (void)state;
    uint64_t leader = found();
    uint64_t copy = follower_of(leader);
    struct kz_identity *identity = &sim.nodes[copy].disk.identity;
    kz_sim_crash(&sim, copy);
    identity->incarnation[0] ^= 1;
    for (unsigned i = 0; i < identity->peer_count; i++)
        if (identity->peers[i].id == copy) identity->peers[i].incarnation[0] ^= 1;
    kz_sim_crash(&sim, 6 - leader - copy);
    kz_sim_start(&sim, copy);
    kz_sim_run(&sim, 3000);
    assert_int_equal(kz_sim_elect(&sim, 1000), 0);
    assert_non_null(
        strstr(sim.nodes[copy].last_error, "previously had a different data directory"));
}

static void a_ledger_that_is_gone_is_not_started_from(void **state)
{
    (void)state;
    found();
    kz_sim_crash(&sim, 2);
    struct kz_identity identity = sim.nodes[2].disk.identity;
    kz_sim_wipe(&sim, 2);
    sim.nodes[2].disk.identity = identity;
    kz_sim_start(&sim, 2);
    assert_true(sim.nodes[2].halted);
    assert_non_null(strstr(sim.nodes[2].halt.text, "has lost its ledger"));
}

static void a_lost_vote_is_not_started_from(void **state)
{
    (void)state;
    found();
    kz_sim_crash(&sim, 2);
    sim.nodes[2].disk.vote = (struct kz_vote){0};
    kz_sim_start(&sim, 2);
    assert_true(sim.nodes[2].halted);
    assert_non_null(strstr(sim.nodes[2].halt.text, "term and vote"));
}

/* As a write leaves it that failed but for its entries: the node halted before it marked them. */
static void a_lost_vote_is_not_started_from_without_a_mark(void **state)
{
    (void)state;
    found();
    kz_sim_crash(&sim, 2);
    sim.nodes[2].disk.identity.peer_count = 0;
    sim.nodes[2].disk.vote = (struct kz_vote){0};
    kz_sim_start(&sim, 2);
    assert_true(sim.nodes[2].halted);
    assert_non_null(strstr(sim.nodes[2].halt.text, "term and vote"));
}

/* Its last word was that it is empty, so the others have the first entry for it. */
static void a_founder_that_lost_its_disk_at_once_does_not_found_again(void **state)
{
    (void)state;
    kz_sim_start_all(&sim);
    while (sim.nodes[3].disk.last == 0)
        kz_sim_run(&sim, 1);
    kz_sim_isolate(&sim, 3);
    kz_sim_run(&sim, 1000);
    kz_sim_crash(&sim, 3);
    kz_sim_wipe(&sim, 3);
    kz_sim_heal(&sim);
    kz_sim_start(&sim, 3);
    kz_sim_run(&sim, 1000);
    assert_true(sim.nodes[3].halted);
    assert_int_equal(sim.nodes[3].disk.last, 0);
    assert_int_equal(sim.nodes[3].disk.vote.term, 0);
}

static void an_emptied_voter_that_nobody_met_is_refused(void **state)
{
    (void)state;
    uint64_t leader = found();
    uint64_t lost = follower_of(leader);
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_crash(&sim, id);
    kz_sim_wipe(&sim, lost);
    for (uint64_t id = 1; id <= 3; id++) { /* as after kezek-audit bootstrap */
        if (id == lost) continue;
        sim.nodes[id].disk.identity.peer_count = 0;
    }
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 1000);
    assert_true(sim.nodes[lost].halted);
    assert_int_equal(sim.nodes[lost].disk.vote.term, 0);
    assert_int_not_equal(kz_sim_elect(&sim, 3000), 0);
}

/* ---- The journal ---- */

static void a_leader_that_is_gone_is_told(void **state)
{
    (void)state;
    char *told = NULL;
    size_t size = 0;
    uint64_t leader = found();
    for (uint64_t id = 1; id <= 3; id++) {
        if (id != leader && id != leader % 3 + 1) kz_sim_crash(&sim, id);
    }
    sim.options.journal = open_memstream(&told, &size);
    assert_non_null(sim.options.journal);
    kz_sim_crash(&sim, leader);
    kz_sim_run(&sim, 2000);
    (void)fflush(sim.options.journal);
    assert_non_null(strstr(told, "leader_lost id="));
    assert_null(strstr(told, "no_leader"));
    kz_sim_run(&sim, 5000);
    (void)fclose(sim.options.journal);
    sim.options.journal = NULL;
    assert_non_null(strstr(told, "no_leader"));
    free(told);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_single_node_founds_a_cluster, begin, end),
        cmocka_unit_test_setup_teardown(three_empty_nodes_found_a_cluster, begin, end),
        cmocka_unit_test_setup_teardown(two_of_three_empty_nodes_wait_for_the_third, begin, end),
        cmocka_unit_test_setup_teardown(every_node_pins_the_others_and_marks_itself, begin, end),
        cmocka_unit_test_setup_teardown(the_first_entry_is_not_there_without_a_term, begin, end),
        cmocka_unit_test_setup_teardown(a_node_that_missed_the_founding_takes_part, begin, end),
        cmocka_unit_test_setup_teardown(a_restarted_founder_has_the_first_entry_for_the_others,
                                        begin, end),
        cmocka_unit_test_setup_teardown(nodes_with_different_lists_do_not_found, begin, end),
        cmocka_unit_test_setup_teardown(nodes_of_two_clusters_refuse_each_other, begin, end),
        cmocka_unit_test_setup_teardown(all_nodes_restart_with_their_ledgers, begin, end),
        cmocka_unit_test_setup_teardown(a_long_ledger_is_replayed_by_strides, begin, end),
        cmocka_unit_test_setup_teardown(a_result_that_replay_does_not_give_halts, begin, end),
        cmocka_unit_test_setup_teardown(an_imported_ledger_starts_from_its_last_term, begin, end),
        cmocka_unit_test_setup_teardown(an_emptied_disk_under_an_old_id_is_refused, begin, end),
        cmocka_unit_test_setup_teardown(a_copied_directory_under_an_old_id_is_not_heard, begin,
                                        end),
        cmocka_unit_test_setup_teardown(a_ledger_that_is_gone_is_not_started_from, begin, end),
        cmocka_unit_test_setup_teardown(a_lost_vote_is_not_started_from, begin, end),
        cmocka_unit_test_setup_teardown(a_lost_vote_is_not_started_from_without_a_mark, begin, end),
        cmocka_unit_test_setup_teardown(a_founder_that_lost_its_disk_at_once_does_not_found_again,
                                        begin, end),
        cmocka_unit_test_setup_teardown(an_emptied_voter_that_nobody_met_is_refused, begin, end),
        cmocka_unit_test_setup_teardown(a_leader_that_is_gone_is_told, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
