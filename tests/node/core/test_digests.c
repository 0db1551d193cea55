/* SPDX-License-Identifier: Apache-2.0 */
/* Silent divergence is found: a node whose state is another's stops at the next checkpoint and says
 * where, and without a majority all stop. The damage is a bit of an application in one machine's
 * memory. */
#include "node/core/state.h"
#include "statemachine/rules/state.h"
#include "tests/node/core/serving.h"
#include "tests/simulation/sim_disk.h"

#include <stdio.h>
#include <string.h>

#define INTERVAL 10
#define LIMIT_MS 10000

static uint64_t requests;

static void lead(void)
{
    leader = kz_sim_elect(&sim, LIMIT_MS);
    assert_int_not_equal(leader, 0);
    go_to(leader);
}

static struct kz_answer ask(struct kz_entry entry)
{
    kz_sim_set_request(&entry, ++requests);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    while (answer.code != KZ_ANSWER_APPLIED && answer.code != KZ_ANSWER_REPEATED) {
        lead();
        answer = kz_sim_ask(&client, &entry);
    }
    return answer;
}

static void begin(const struct kz_sim_options *options)
{
    requests = 0;
    struct kz_sim_options generous = *options;
    generous.refusals = 1000000;
    generous.digest_interval = INTERVAL;
    serve(&generous);
    ask(kz_sim_territory(0));
    ask(kz_sim_application(0, 1000));
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
}

static int begin_three(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 3});
    return 0;
}

/* Changes an application in node ID's memory, and thereby all digests after it is next touched. */
static void damage(uint64_t id, uint8_t bits)
{
    const struct kz_machine *machine = sim.nodes[id].core->machine;
    kz_application_at(machine, 0)->child[15] ^= bits;
    sim.nodes[id].damaged = true;
}

/* Touches the damaged application. Returns: the entry behind which each checkpoint shows it. */
static uint64_t reclassify(void)
{
    struct kz_entry entry = {.type = KZ_RECLASSIFY};
    entry.reclassify.application = kz_application_at(sim.nodes[leader].core->machine, 0)->number;
    entry.reclassify.category = KZ_FIRST_PRIORITY;
    struct kz_answer answer = ask(entry);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    return answer.index;
}

/* Submits so much that a checkpoint is due. */
static void submit_many(void)
{
    for (unsigned i = 0; i < INTERVAL; i++)
        kz_sim_submit(&client, &(struct kz_entry){.type = KZ_WITHDRAW});
}

static void stops_behind(uint64_t id, uint64_t index)
{
    unsigned long long named = 0;
    for (unsigned i = 0; i < LIMIT_MS && !sim.nodes[id].halted; i++)
        kz_sim_run(&sim, 1);
    assert_true(sim.nodes[id].halted);
    assert_int_equal(sim.nodes[id].halt.status, KZ_CORRUPT);
    assert_int_equal(sscanf(sim.nodes[id].halt.text, "at entry %llu ", &named), 1);
    assert_true(named > index);
    assert_non_null(strstr(sim.nodes[id].halt.text, "kezek-audit verify"));
}

/* Runs until a checkpoint behind entry INDEX is an entry that node ID applied. */
static void await_checkpoint(uint64_t id, uint64_t index)
{
    for (unsigned i = 0; i < LIMIT_MS && kz_sim_figures(&sim, id).digest_at <= index; i++)
        kz_sim_run(&sim, 1);
    assert_true(kz_sim_figures(&sim, id).digest_at > index);
}

/* Everybody is up, and nobody differs. */
static void check_all(void)
{
    lead();
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
    submit_many();
    uint64_t last = kz_sim_figures(&sim, leader).last_index;
    for (uint64_t id = 1; id <= sim.options.nodes; id++) {
        await_checkpoint(id, last);
        assert_int_equal(kz_sim_figures(&sim, id).digest_differs, 0);
        assert_false(sim.nodes[id].halted);
    }
}

static void a_start_from_an_image_knows_what_came_before(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 3, .images = true});
    for (unsigned round = 0; round < 12; round++) {
        for (unsigned i = 0; i < INTERVAL - 1 - round % 4; i++)
            ask((struct kz_entry){.type = KZ_WITHDRAW});
        kz_sim_run(&sim, 500);
        uint64_t stopped = round % 2 == 0 ? leader : leader % 3 + 1;
        kz_sim_stop(&sim, stopped);
        kz_sim_run(&sim, 6000);
        kz_sim_start(&sim, stopped);
        lead();
        assert_true(kz_sim_converge(&sim, LIMIT_MS));
        assert_true(sim.nodes[stopped].started_from > 0);
    }
    check_all();
}

/* ---- Nodes that differ ---- */

static void a_follower_that_differs_stops(void **state)
{
    (void)state;
    uint64_t other = leader % 3 + 1;
    damage(other, 1);
    uint64_t last = reclassify();
    submit_many();
    stops_behind(other, last);
    await_checkpoint(leader, last);
    assert_int_equal(kz_sim_figures(&sim, leader).digest_differs, 1);
    assert_non_null(strstr(sim.nodes[leader].last_error, "digest_differs"));

    kz_sim_start(&sim, other); /* the ledger was never damaged: a replay heals it */
    check_all();
}

/* It hears of no report: it stops at the checkpoint, and what it says before is older than that. */
static void who_comes_back_stops_at_the_checkpoint(void **state)
{
    (void)state;
    uint64_t other = leader % 3 + 1;
    damage(other, 1);
    uint64_t last = reclassify();
    kz_sim_run(&sim, 200);
    kz_sim_isolate(&sim, other);
    submit_many();
    await_checkpoint(leader, last);
    uint64_t entry = kz_sim_figures(&sim, leader).digest_at;
    while (kz_record_type(sim.nodes[leader].disk.entries[entry - 1].record) != KZ_CHECKPOINT)
        entry++;

    static struct kz_sim_client reader;
    kz_sim_connect(&sim, &reader, other);
    kz_sim_heal(&sim);
    uint64_t reflected = 0;
    for (unsigned i = 0; i < LIMIT_MS && !sim.nodes[other].halted; i++) {
        struct kz_frame frame;
        struct kz_answer_header header;
        struct kz_reader content;
        kz_sim_query(&reader, &(struct kz_query){.what = KZ_QUERY_STATUS, .local = true});
        kz_sim_run(&sim, 1);
        while (kz_sim_take(&reader, KZ_MESSAGE_ANSWER, &frame)) {
            assert_int_equal(kz_answer_decode(&frame, &header, &content), KZ_OK);
            reflected = header.applied;
        }
    }
    stops_behind(other, last);
    assert_true(reflected > 0 && reflected < entry);
    kz_sim_disconnect(&reader);
}

static void change(const struct kz_change *change)
{
    struct kz_changed changed = {.code = KZ_ANSWER_UNAVAILABLE};
    for (unsigned i = 0; i < 4000 && changed.code != KZ_ANSWER_APPLIED; i++) {
        assert_true(
            kz_sim_await_changed(&client, kz_sim_change(&client, change), LIMIT_MS, &changed));
        kz_sim_run(&sim, 20);
    }
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
}

static void a_standby_compares_and_reports_nothing(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 8, .nodes = 4, .founders = 3});
    kz_sim_start(&sim, 4);
    change(&(struct kz_change){
        .what = KZ_CHANGE_ADD, .node = 4, .peer = {"p4:1", 4}, .client = {"c4:1", 4}});
    check_all();
    damage(4, 1);
    uint64_t last = reclassify();
    submit_many();
    stops_behind(4, last);
    assert_int_equal(kz_sim_figures(&sim, leader).digest_differs, 0);

    kz_sim_start(&sim, 4); /* two of three voters are a majority, whatever standbys there are */
    kz_sim_crash(&sim, leader % 3 + 1);
    last = kz_sim_figures(&sim, leader).last_index;
    submit_many();
    await_checkpoint(leader, last);
}

/* Of five voters two are away and one differs: the two that agree are none until they are three. */
static void fewer_voters_may_have_a_majority(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 6, .nodes = 5});
    uint64_t damaged = leader % 5 + 1;
    uint64_t away[] = {damaged % 5 + 1, (damaged + 1) % 5 + 1};
    damage(damaged, 1);
    uint64_t last = reclassify();
    for (int i = 0; i < 2; i++)
        kz_sim_crash(&sim, away[i]);
    submit_many();
    kz_sim_run(&sim, 1000);
    assert_true(kz_sim_figures(&sim, leader).digest_at <= last);
    for (int i = 0; i < 2; i++)
        change(&(struct kz_change){.what = KZ_CHANGE_REMOVE, .node = away[i]});
    stops_behind(damaged, last);
    await_checkpoint(leader, last);
}

/* Two voters need each other's report, which is lost when the link breaks in the wrong moment. */
static void a_lost_report_is_said_again(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 4, .nodes = 2, .latency_ms = 6});
    for (unsigned delay = 0; delay < 40; delay++) {
        lead();
        uint64_t last = kz_sim_figures(&sim, leader).last_index;
        submit_many();
        kz_sim_run(&sim, delay);
        kz_sim_cut(&sim, 1, 2);
        kz_sim_run(&sim, 2);
        kz_sim_heal(&sim);
        await_checkpoint(1, last);
        await_checkpoint(2, last);
    }
    check_all();
}

static void a_leader_that_differs_stops_and_the_next_goes_on(void **state)
{
    (void)state;
    uint64_t old = leader;
    damage(old, 1);
    uint64_t last = reclassify();
    submit_many();
    stops_behind(old, last);

    lead();
    assert_int_not_equal(leader, old);
    await_checkpoint(leader, last);
    kz_sim_start(&sim, old);
    check_all();
}

static void without_a_majority_all_stop(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        damage(id, (uint8_t)(1 << id));
    uint64_t last = reclassify();
    submit_many();
    for (uint64_t id = 1; id <= 3; id++) {
        stops_behind(id, last);
        assert_non_null(strstr(sim.nodes[id].halt.text, "All nodes halt"));
    }
    kz_sim_start_all(&sim);
    check_all();
}

/* Two voters need each other's report; the one of who halts first may still be under way then. */
static void who_halts_first_is_heard_by_the_other(void **state)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        if (seed > 1) end(state);
        begin(&(struct kz_sim_options){.seed = seed, .nodes = 2, .latency_ms = 30});
        damage(1, 1);
        damage(2, 2);
        uint64_t last = reclassify();
        submit_many();
        for (uint64_t id = 1; id <= 2; id++)
            stops_behind(id, last);
    }
}

/* Two that differ can not know who is wrong until the third is back. */
static void the_third_voter_decides(void **state)
{
    (void)state;
    uint64_t away = leader % 3 + 1;
    uint64_t damaged = away % 3 + 1;
    damage(damaged, 1);
    uint64_t last = reclassify();
    kz_sim_crash(&sim, away);
    submit_many();
    kz_sim_run(&sim, 2000);
    assert_false(sim.nodes[leader].halted || sim.nodes[damaged].halted);
    assert_true(kz_sim_figures(&sim, leader).digest_at <= last);
    assert_int_equal(kz_sim_figures(&sim, leader).digest_differs, 1);

    kz_sim_start(&sim, away);
    stops_behind(damaged, last);
    await_checkpoint(leader, last);
    kz_sim_start(&sim, damaged);
    check_all();
}

static void a_replay_that_differs_does_not_start(void **state)
{
    (void)state;
    check_all();
    kz_sim_run(&sim, 1000); /* results are stored lazily */
    struct kz_sim_disk *disk = &sim.nodes[2].disk;
    kz_sim_crash(&sim, 2);
    uint64_t application = 1;
    while (kz_record_type(disk->entries[application - 1].record) != KZ_APPLICATION)
        application++;
    disk->entries[application - 1].record[56] ^= 1; /* its child */
    kz_sim_disk_rewrite(disk);
    kz_sim_start(&sim, 2);
    sim.nodes[2].damaged = true;
    stops_behind(2, application);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_start_from_an_image_knows_what_came_before, end),
        cmocka_unit_test_setup_teardown(a_follower_that_differs_stops, begin_three, end),
        cmocka_unit_test_setup_teardown(who_comes_back_stops_at_the_checkpoint, begin_three, end),
        cmocka_unit_test_teardown(a_standby_compares_and_reports_nothing, end),
        cmocka_unit_test_teardown(fewer_voters_may_have_a_majority, end),
        cmocka_unit_test_teardown(a_lost_report_is_said_again, end),
        cmocka_unit_test_setup_teardown(a_leader_that_differs_stops_and_the_next_goes_on,
                                        begin_three, end),
        cmocka_unit_test_setup_teardown(without_a_majority_all_stop, begin_three, end),
        cmocka_unit_test_teardown(who_halts_first_is_heard_by_the_other, end),
        cmocka_unit_test_setup_teardown(the_third_voter_decides, begin_three, end),
        cmocka_unit_test_setup_teardown(a_replay_that_differs_does_not_start, begin_three, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
