/* SPDX-License-Identifier: Apache-2.0 */
/* Checkpoints come when they are due, are those of a replay, and are signed by a majority, whatever
 * happens to leaders and processes. A node whose memory lies about a hash stops. The simulator
 * itself asserts that no node signs two texts of one entry. */
#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/node/core/serving.h"
#include "tests/simulation/notary.h"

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

static void apply(void)
{
    struct kz_answer answer = {.code = KZ_ANSWER_UNAVAILABLE};
    requests++;
    const struct kz_entry entry = kz_sim_application(requests, 1000 + requests);
    while (answer.code != KZ_ANSWER_APPLIED && answer.code != KZ_ANSWER_REPEATED) {
        if (client.connection == NULL) lead();
        if (!kz_sim_await(&client, kz_sim_submit(&client, &entry), 1000, &answer)) lead();
    }
}

static void begin(const struct kz_sim_options *options)
{
    requests = 0;
    serve(options);
    const struct kz_entry territory = kz_sim_territory(++requests);
    assert_int_equal(kz_sim_ask(&client, &territory).code, KZ_ANSWER_APPLIED);
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
}

static int begin_three(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 3, .digest_interval = INTERVAL});
    return 0;
}

/* Replays node ID's ledger. Returns: how many of its checkpoints have positions. */
static uint64_t check_ledger(uint64_t id, uint64_t *out_count)
{
    const struct kz_sim_disk *disk = &sim.nodes[id].disk;
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, 1);
    struct kz_notary notary;
    kz_notary_init(&notary, sim.options.digest_interval);
    for (uint64_t i = 0; i < disk->applied; i++) {
        struct kz_entry entry;
        struct kz_outcome outcome;
        const struct kz_sim_entry *stored = &disk->entries[i];
        assert_int_equal(kz_record_decode(stored->record, stored->size, &entry), KZ_OK);
        assert_int_equal(kz_machine_apply(machine, i + 1, &entry, &outcome), KZ_OK);
        const char *wrong = kz_notary_take(&notary, machine, stored, &entry, outcome.result);
        if (wrong != NULL) fail_msg("entry %llu %s", (unsigned long long)i + 1, wrong);
    }
    *out_count = notary.digest_count;
    uint64_t positions = notary.positions_count;
    kz_notary_finish(&notary);
    kz_machine_destroy(machine);
    return positions;
}

/* Everybody is up: all have the same checkpoints, and none is due. Returns: how many. */
static uint64_t check_all(void)
{
    uint64_t count = 0;
    kz_sim_run(&sim, 1000); /* results are stored lazily */
    assert_true(kz_sim_converge(&sim, LIMIT_MS));
    for (uint64_t id = 1; id <= sim.options.nodes; id++) {
        assert_false(sim.nodes[id].halted);
        assert_int_equal(kz_sim_figures(&sim, id).digests_due, 0);
        assert_int_equal(kz_sim_figures(&sim, id).digest_differs, 0);
        check_ledger(id, &count);
    }
    return count;
}

static void await_checkpoint(uint64_t id, uint64_t behind)
{
    for (unsigned i = 0; i < LIMIT_MS && kz_sim_figures(&sim, id).digest_at <= behind; i++)
        kz_sim_run(&sim, 1);
    assert_true(kz_sim_figures(&sim, id).digest_at > behind);
}

static void await_halt(uint64_t id)
{
    for (unsigned i = 0; i < LIMIT_MS && !sim.nodes[id].halted; i++)
        kz_sim_run(&sim, 1);
    assert_true(sim.nodes[id].halted);
    assert_int_equal(sim.nodes[id].halt.status, KZ_CORRUPT);
    assert_non_null(strstr(sim.nodes[id].halt.text, "kezek-audit verify"));
}

/* ---- When they come ---- */

static void each_morning_has_one_with_all_positions(void **state)
{
    (void)state;
    uint64_t count;
    begin(&(struct kz_sim_options){.seed = 11, .nodes = 3, .demo_rate = 2000});
    for (unsigned i = 0; i < 40; i++) {
        apply();
        kz_sim_run(&sim, 3000); /* 100 minutes of its own */
    }
    check_all();
    assert_true(check_ledger(1, &count) >= 4);
}

static void positions_that_take_several_slices_are_signed(void **state)
{
    (void)state;
    uint64_t count;
    struct kz_answer answer;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 1});
    for (uint32_t number = 2; number < 60; number++) {
        struct kz_entry entry = kz_sim_territory(++requests);
        entry.territory.territory = number;
        uint64_t tag = kz_sim_submit(&client, &entry);
        for (uint16_t i = 0; i < 40; i++) {
            requests++;
            entry = kz_sim_application(requests, requests);
            entry.application.territory = number;
            entry.application.birth_year = 2001 + i / 2;
            entry.application.kind = i % 2;
            tag = kz_sim_submit(&client, &entry);
        }
        assert_true(kz_sim_await(&client, tag, LIMIT_MS, &answer));
    }
    const struct kz_core *core = sim.nodes[1].core;
    assert_int_equal(kz_machine_queue_count(core->machine), 58 * 40);
    uint64_t last = core->applied;
    while (core->checkpoints.barrier_index <= last)
        kz_sim_run(&sim, 1);
    kz_sim_run(&sim, KZ_WAITING_SLICE_MS);
    assert_non_null(core->checkpoints.copier.machine);
    kz_sim_run(&sim,
               UINT64_C(2) * KZ_WAITING_SLICE_MS); /* The slices do not wait for heartbeats. */
    assert_null(core->checkpoints.copier.machine);
    await_checkpoint(1, last);
    kz_sim_run(&sim, 1000);
    assert_true(check_ledger(1, &count) >= 1);
}

static void many_entries_have_one(void **state)
{
    (void)state;
    uint64_t before = check_all();
    for (unsigned i = 0; i < 5 * INTERVAL; i++)
        apply();
    assert_true(check_all() >= before + 3);
}

static void a_clients_entry_has_one_within_seconds(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 3});
    uint64_t before = check_all();
    apply();
    kz_sim_run(&sim, 1000);
    uint64_t last = sim.nodes[1].disk.last;
    kz_sim_run(&sim, 3500);
    assert_int_equal(sim.nodes[1].disk.last, last);
    kz_sim_run(&sim, 1500);
    assert_int_equal(check_all(), before + 1);
    last = sim.nodes[1].disk.last;
    assert_true(kz_sim_figures(&sim, 1).digest_at == last - 1);
    kz_sim_run(&sim, 200000); /* no more than needed is appended at rest */
    assert_int_equal(sim.nodes[1].disk.last, last);
}

/* So whoever knows the present members' keys learns those of the next ones, even if no client
 * writes meanwhile. */
static void new_members_have_one_within_seconds(void **state)
{
    (void)state;
    struct kz_changed changed;
    const struct kz_change remove = {.what = KZ_CHANGE_REMOVE, .node = leader % 3 + 1};
    kz_sim_run(&sim, 10000); /* the territory has one now */
    uint64_t last = sim.nodes[leader].disk.last;
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &remove), 5000, &changed));
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    await_checkpoint(leader, last);
}

/* A majority is enough, and does not leave out who needs a moment more. */
static void all_who_are_up_sign(void **state)
{
    (void)state;
    for (unsigned up = 3; up >= 2; up--) {
        struct kz_entry entry;
        const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
        if (up == 2) kz_sim_crash(&sim, leader % 3 + 1);
        uint64_t last = kz_sim_figures(&sim, leader).digest_at;
        apply();
        await_checkpoint(leader, last);
        const struct kz_sim_entry *stored = &disk->entries[disk->last - 1];
        assert_int_equal(kz_record_decode(stored->record, stored->size, &entry), KZ_OK);
        assert_int_equal(entry.type, KZ_CHECKPOINT);
        assert_int_equal(entry.checkpoint.count, up);
    }
}

/* ---- Processes that come and go ---- */

static void they_survive_crashes_at_any_moment(void **state)
{
    (void)state;
    for (unsigned round = 0; round < 60; round++) {
        for (unsigned i = 0; i < INTERVAL + 1; i++)
            apply();
        kz_sim_run(&sim, kz_sim_random(&sim, 300));
        uint64_t crashed = 1 + round % 3;
        kz_sim_crash(&sim, crashed);
        kz_sim_run(&sim, kz_sim_random(&sim, 50));
        kz_sim_start(&sim, crashed);
        lead();
    }
    assert_true(check_all() >= 30);
}

static enum kz_entry_type last_type(const struct kz_sim_disk *disk)
{
    return kz_record_type(disk->entries[disk->last - 1].record);
}

/* Both others lose what they had of the open point, so the next one takes its place. */
static void a_lost_one_is_replaced(void **state)
{
    (void)state;
    uint64_t others[] = {leader % 3 + 1, (leader + 1) % 3 + 1};
    check_all();
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    apply();
    for (unsigned i = 0; i < LIMIT_MS && last_type(disk) != KZ_BARRIER; i++)
        kz_sim_run(&sim, 1);
    assert_int_equal(last_type(disk), KZ_BARRIER);
    uint64_t point = disk->last;
    kz_sim_run(&sim, 220); /* the results of the point are stored */
    for (int i = 0; i < 2; i++) {
        kz_sim_crash(&sim, others[i]);
        kz_sim_start(&sim, others[i]);
    }
    lead();
    await_checkpoint(leader, point - 1);
    check_all();
}

/* Nothing but the hashes of a checkpoint reads the entry that is damaged on the leader. */
static void a_damaged_entry_is_repaired_for_them(void **state)
{
    (void)state;
    begin(&(struct kz_sim_options){.seed = 5, .nodes = 3});
    check_all();
    uint64_t last = sim.nodes[leader].disk.last;
    for (unsigned i = 0; i < 100; i++)
        apply();
    kz_sim_rot(&sim, leader, last + 50, KZ_DAMAGE_ENTRY);
    kz_sim_run(&sim, KZ_CHECKPOINT_TIMEOUT_MS + LIMIT_MS);
    assert_false(kz_sim_is_rotten(&sim, leader));
    assert_true(kz_sim_figures(&sim, leader).digest_at > last + 50);
    check_all();
}

/* ---- Nodes that differ ---- */

static void who_lies_stops_and_the_others_go_on(void **state)
{
    for (unsigned which = 0; which < 3; which++) {
        if (which > 0) {
            end(state);
            begin_three(state);
        }
        check_all();
        uint64_t liar = (leader + which - 1) % 3 + 1;
        sim.nodes[liar].lies = true;
        uint64_t last = kz_sim_figures(&sim, leader).digest_at;
        for (unsigned i = 0; i < INTERVAL + 1; i++)
            apply();
        await_halt(liar);
        lead();
        await_checkpoint(leader, last);
        kz_sim_start(&sim, liar); /* its memory is good again */
        check_all();
    }
}

/* It hears of the point and of its checkpoint at once. */
static void who_lies_too_late_stops_too(void **state)
{
    (void)state;
    check_all();
    uint64_t liar = leader % 3 + 1;
    uint64_t last = kz_sim_figures(&sim, leader).digest_at;
    kz_sim_isolate(&sim, liar);
    for (unsigned i = 0; i < INTERVAL + 1; i++)
        apply();
    await_checkpoint(leader, last);
    kz_sim_run(&sim, 500);
    sim.nodes[liar].lies = true;
    kz_sim_heal(&sim);
    await_halt(liar);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(each_morning_has_one_with_all_positions, end),
        cmocka_unit_test_teardown(positions_that_take_several_slices_are_signed, end),
        cmocka_unit_test_setup_teardown(many_entries_have_one, begin_three, end),
        cmocka_unit_test_teardown(a_clients_entry_has_one_within_seconds, end),
        cmocka_unit_test_setup_teardown(new_members_have_one_within_seconds, begin_three, end),
        cmocka_unit_test_setup_teardown(all_who_are_up_sign, begin_three, end),
        cmocka_unit_test_setup_teardown(they_survive_crashes_at_any_moment, begin_three, end),
        cmocka_unit_test_setup_teardown(a_lost_one_is_replaced, begin_three, end),
        cmocka_unit_test_teardown(a_damaged_entry_is_repaired_for_them, end),
        cmocka_unit_test_setup_teardown(who_lies_stops_and_the_others_go_on, begin_three, end),
        cmocka_unit_test_setup_teardown(who_lies_too_late_stops_too, begin_three, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
