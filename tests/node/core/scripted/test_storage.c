/* SPDX-License-Identifier: Apache-2.0 */
/* The core's requests to the disk: results, probes of a full disk, and loads. */
#include "tests/node/core/scripted/script.h"

#define APPLIED         (FIRST_INDEX - 1)
#define RESULTS_WAIT_MS 200
#define PROBE_MS        1000
#define RESULTS_KEPT    (UINT64_C(1) << 20)
#define LOADS_RESERVED  20

/* ---- Results ---- */

static void assert_results(const struct kz_write_request *write, uint64_t first, uint32_t count)
{
    assert_int_equal(write->result_first, first);
    assert_int_equal(write->result_count, count);
}

static void results_wait_for_a_limited_time_and_count_as_stored_after_their_write(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    replicate(application(0), 1);
    replicate(territory(0), 1);
    script.holds_writes = true;
    commit(APPLIED + 1);
    pass(RESULTS_WAIT_MS - 1);
    commit(APPLIED + 2);
    assert_int_equal(script.write_count, 0);
    pass(1);
    assert_results(&script.writes[0], APPLIED + 1, 2);
    assert_int_equal(script.writes[0].results[0], KZ_RESULT_UNKNOWN_TERRITORY);
    assert_int_equal(script.writes[0].results[1], KZ_RESULT_OK);

    pass(2 * RESULTS_WAIT_MS);
    assert_int_equal(script.write_count, 1);
    assert_int_equal(script.core->results.stored, APPLIED);
    store(1);
    assert_int_equal(script.core->results.stored, APPLIED + 2);
}

static void results_join_the_last_write_of_a_step(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    commit(replicate(application(0), 1));
    script.holds_writes = true;
    gather();
    replicate(application(0), 1);
    replicate(application(0), 1);
    run();
    replicate(application(0), 1);
    assert_int_equal(script.write_count, 3);
    assert_results(&script.writes[1], APPLIED + 1, 1);
    store(1);
    assert_int_equal(script.core->results.stored, APPLIED);
    store(2);
    assert_int_equal(script.core->results.stored, APPLIED + 1);
}

static void a_write_of_results_does_not_hide_the_entries_that_finish_with_it(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    replicate(application(0), 1);
    script.holds_writes = true;
    uint64_t last = replicate(application(0), 1);
    commit(last - 1);
    pass(RESULTS_WAIT_MS);
    assert_null(script.writes[1].batch);
    store(2);
    assert_int_equal(script.peers[2].acknowledged, last);
}

static void results_wait_for_the_vote_and_are_then_written_together(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    uint64_t last = replicate(application(0), 2);
    script.holds_vote = true;
    script.holds_writes = true;
    script.term++;
    script.shared_index = last;
    commit(last - 1);
    pass(RESULTS_WAIT_MS);
    commit(last);
    store_vote();
    assert_int_equal(script.write_count, 1);
    assert_results(&script.writes[0], last - 1, 2);
}

static void only_the_results_of_recently_applied_entries_are_known(void **state)
{
    (void)state;
    uint8_t result;
    start("V");
    struct kz_core *core = script.core;
    assert_false(kz_storage_result_of(core, APPLIED, &result)); /* It was replayed. */
    assert_true(kz_storage_result_of(core, FIRST_INDEX, &result));
    assert_int_equal(result, KZ_RESULT_OK);

    /* These two indexes share a slot of the buffer. */
    core->applied = FIRST_INDEX + RESULTS_KEPT - 1;
    assert_true(kz_storage_result_of(core, FIRST_INDEX, &result));
    assert_false(kz_storage_result_of(core, FIRST_INDEX + RESULTS_KEPT, &result));
    core->applied++;
    assert_false(kz_storage_result_of(core, FIRST_INDEX, &result));
}

/* ---- A full disk and full memory ---- */

static void a_full_disk_is_probed_once_a_second_while_it_has_no_other_write(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    script.write_status = KZ_NO_SPACE;
    replicate(application(0), 1);
    assert_true(script.core->own.disk_full);
    script.holds_writes = true;
    for (int probes = 0; probes < 2; probes++) {
        pass(PROBE_MS - 1);
        assert_int_equal(script.write_count, 0);
        pass(1);
        store(1);
    }
    pass(3 * PROBE_MS);
    assert_int_equal(script.write_count, 1);

    script.write_status = KZ_OK;
    store(1);
    assert_false(script.core->own.disk_full);
    pass(2 * PROBE_MS);
    assert_int_equal(script.write_count, 0);
}

static void the_reserve_is_exhausted_from_a_failed_write_until_one_succeeds(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    script.holds_writes = true;
    replicate(application(0), 1);
    deliver((struct kz_event){.type = KZ_EVENT_STORE_FAILED, .status = KZ_NO_SPACE});
    assert_true(script.core->own.disk_full && script.core->own.disk_exhausted);
    script.write_status = KZ_NO_SPACE;
    store(1);
    assert_true(script.core->own.disk_full && !script.core->own.disk_exhausted);
}

static void the_size_of_the_ledger_is_the_last_one_that_a_write_reported(void **state)
{
    (void)state;
    lead("V");
    deliver((struct kz_event){.type = KZ_EVENT_STORED, .used_bytes = 1});
    deliver((struct kz_event){.type = KZ_EVENT_STORED, .used_bytes = 0});
    assert_int_equal(script.core->used_bytes, 1);
}

static void a_leader_hands_over_when_its_disk_or_its_memory_is_full(void **state)
{
    (void)state;
    for (int is_disk = 0; is_disk <= 1; is_disk++) {
        lead("Vv");
        assert_int_equal(script.peers[2].counts[KZ_RAFT_TIMEOUT_NOW], 0);
        script.core->options.state_bytes_max = is_disk ? 0 : 1;
        deliver(
            (struct kz_event){.type = KZ_EVENT_STORED, .status = is_disk ? KZ_NO_SPACE : KZ_OK});
        assert_int_equal(script.peers[2].counts[KZ_RAFT_TIMEOUT_NOW], 1);
    }
}

static void memory_is_full_at_its_limit_and_exhausted_at_one_and_a_half_times_that(void **state)
{
    (void)state;
    const uint64_t limit = UINT64_C(1) << 30;
    const struct {
        uint64_t used;
        bool refuses_applications;
        bool refuses_all;
    } cases[] = {{limit, true, false},
                 {limit + limit / 2 - 1, true, false},
                 {limit + limit / 2, true, true},
                 {limit - 1, false, false}};
    lead("V");
    script.core->options.state_bytes_max = limit;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        script.core->image_size = cases[i].used - kz_machine_bytes(script.core->machine);
        gather();
        const uint64_t tags[] = {submit(application(0)), submit(territory(0))};
        run();
        assert_int_equal(script.replies[tags[0]].reason == KZ_REASON_MEMORY_FULL,
                         cases[i].refuses_applications);
        assert_int_equal(script.replies[tags[1]].reason == KZ_REASON_MEMORY_FULL,
                         cases[i].refuses_all);
    }
}

/* ---- Loads ---- */

/* Requests loads for PURPOSE until one is refused, and returns how many were accepted. */
static unsigned fill_loads(enum kz_load_purpose purpose)
{
    unsigned count = 0;
    while (kz_storage_load(script.core, &(struct kz_pending_load){.purpose = purpose}) != 0)
        assert_true(++count <= KZ_LOADS_MAX);
    return count;
}

static void watchers_and_peers_leave_slots_for_the_loads_of_raft(void **state)
{
    (void)state;
    static const enum kz_load_purpose purposes[] = {KZ_LOAD_WATCH, KZ_LOAD_PEER};
    for (size_t i = 0; i < COUNT_OF(purposes); i++) {
        start("Vvv");
        assert_int_equal(fill_loads(purposes[i]), KZ_LOADS_MAX - LOADS_RESERVED);
        step();
        assert_int_equal(fill_loads(KZ_LOAD_DRIVER), LOADS_RESERVED);
    }
}

static void a_step_requests_no_more_loads_than_its_update_can_hold(void **state)
{
    (void)state;
    start("Vvv");
    assert_int_equal(fill_loads(KZ_LOAD_DRIVER), KZ_LOADS_MAX);
    kz_storage_find_load(script.core, script.core->storage.last_load)->request.ticket = 0;
    assert_int_equal(fill_loads(KZ_LOAD_DRIVER), 0);
    step();
    assert_int_equal(fill_loads(KZ_LOAD_DRIVER), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(results_wait_for_a_limited_time_and_count_as_stored_after_their_write),
        SCRIPTED(results_join_the_last_write_of_a_step),
        SCRIPTED(a_write_of_results_does_not_hide_the_entries_that_finish_with_it),
        SCRIPTED(results_wait_for_the_vote_and_are_then_written_together),
        SCRIPTED(only_the_results_of_recently_applied_entries_are_known),
        SCRIPTED(a_full_disk_is_probed_once_a_second_while_it_has_no_other_write),
        SCRIPTED(the_reserve_is_exhausted_from_a_failed_write_until_one_succeeds),
        SCRIPTED(the_size_of_the_ledger_is_the_last_one_that_a_write_reported),
        SCRIPTED(a_leader_hands_over_when_its_disk_or_its_memory_is_full),
        SCRIPTED(memory_is_full_at_its_limit_and_exhausted_at_one_and_a_half_times_that),
        SCRIPTED(watchers_and_peers_leave_slots_for_the_loads_of_raft),
        SCRIPTED(a_step_requests_no_more_loads_than_its_update_can_hold),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
