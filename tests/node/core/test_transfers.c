/* SPDX-License-Identifier: Apache-2.0 */
/* Tests how the leader schedules transfers. */
#include "tests/node/core/serving.h"

#include "statemachine/record/record.h"

#define CHILDREN 4

static uint64_t next_request = 1;

static uint64_t submit_ok(struct kz_entry entry)
{
    kz_sim_set_request(&entry, next_request++);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    return answer.index;
}

static void send_wish(uint64_t application, uint32_t kindergarten)
{
    struct kz_entry entry = {KZ_WISH, .wish = {application, {kindergarten}}};
    kz_sim_set_request(&entry, next_request++);
    (void)kz_sim_submit(&client, &entry);
}

/* Counts the `transfer` entries on the leader's disk. Their results may not be stored yet. */
static unsigned count_transfers(void)
{
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    unsigned count = 0;
    for (uint64_t i = 0; i < disk->last; i++)
        count += kz_record_type(disk->entries[i].record) == KZ_TRANSFER;
    return count;
}

/* Sends two wishes GAP_MS apart, of which the first completes the pair of 3 and 4, and the second
 * the earlier pair of 1 and 2. Returns the number of `transfer` entries 600 ms later. */
static unsigned play(uint64_t gap_ms)
{
    uint64_t children[CHILDREN + 1];
    serve(&(struct kz_sim_options){.nodes = 3, .latency_ms = 10, .disk_ms = 20});
    kz_sim_run(&sim, 1000);
    submit_ok(kz_sim_territory(0));
    submit_ok((struct kz_entry){
        KZ_POLICY, .policy = {1, 18 * 60, 7 * 60, 1, 3, 3, .referral_days = 5,
                              .by_wishes = KZ_SETTING_ON, .transfers = KZ_SETTING_ON}});
    for (uint32_t i = 1; i <= CHILDREN; i++) {
        submit_ok((struct kz_entry){KZ_KINDERGARTEN, .kindergarten = {i, 1, {"Balapan", 7}, true}});
        children[i] = submit_ok(kz_sim_application(0, i));
        submit_ok((struct kz_entry){KZ_ATTEND, .attend = {children[i], i, {1}}});
    }
    submit_ok((struct kz_entry){KZ_WISH, .wish = {children[1], {2}}});
    submit_ok((struct kz_entry){KZ_WISH, .wish = {children[3], {4}}});

    send_wish(children[4], 3);
    kz_sim_run(&sim, gap_ms);
    send_wish(children[2], 1);
    kz_sim_run(&sim, 600);
    unsigned count = count_transfers();
    (void)end(NULL);
    return count;
}

/* If the second wish is in flight when the first pair becomes due, that `transfer` is refused. Both
 * pairs must follow it without the pause that a faulty schedule gets. */
static void transfer_that_a_wish_overtook_does_not_delay_the_next_ones(void **state)
{
    (void)state;
    unsigned overtaken = 0;
    for (uint64_t gap_ms = 0; gap_ms < 48; gap_ms += 4) {
        unsigned count = play(gap_ms);
        assert_in_range(count, 2, 3);
        overtaken += count == 3;
    }
    assert_true(overtaken > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(transfer_that_a_wish_overtook_does_not_delay_the_next_ones),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
