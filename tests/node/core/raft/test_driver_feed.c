/* SPDX-License-Identifier: Apache-2.0 */
/* What a leader, node 3, sends to whom, and when it loads. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

/* A leader of ROLES whose barrier, entry 2, and COUNT applications are durable here and at node 1,
 * committed, and no longer in memory. */
static void lead_past(const char *roles, uint32_t count)
{
    kz_alone_start(roles, 1);
    kz_alone_lead();
    kz_alone_submit(count);
    kz_alone_stored(1);
    kz_alone_answer(1, 0, 2 + count);
    if (strlen(roles) == 5) kz_alone_answer(2, 0, 2 + count);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 2 + count);
    kz_driver_applied(kz_alone.driver, 2 + count);
    assert_null(kz_driver_cached(kz_alone.driver, 2));
}

static void load(uint64_t first, struct kz_batch *batch)
{
    kz_driver_loaded(kz_alone.driver, kz_alone.now, first, batch);
    kz_batch_release(batch);
}

static void what_goes_to_both_followers_goes_once_to_each(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    kz_alone_lead();
    kz_alone_answer(1, 0, 1);
    kz_alone_answer(2, 0, 1);
    unsigned before = kz_alone.to[1].count;
    kz_alone_submit(7);
    for (uint64_t peer = 1; peer <= 2; peer++) {
        assert_int_equal(kz_alone_entries(peer), 7);
        assert_int_equal(kz_alone_field(peer, 1), 2);
        assert_int_equal(kz_alone.to[peer].count, before + 1);
    }
    assert_memory_equal(kz_alone.to[1].bytes, kz_alone.to[2].bytes, kz_alone.to[1].size);
}

static void entries_sent_again_carry_the_commit_index_of_now(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    kz_alone_lead();
    kz_alone_answer(1, 0, 1);
    kz_alone_answer(2, 0, 1);
    kz_alone_stored(0);
    kz_alone_answer(1, 0, 2);
    kz_alone_answer(2, 0, 2);
    kz_alone_submit(5);
    kz_alone_stored(1);
    assert_int_equal(kz_alone_field(2, 3), 2);
    kz_alone_answer(1, 0, 7);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 7);
    kz_alone_answer(2, 7, 2); /* it lost them */
    assert_int_equal(kz_alone_field(2, 1), 2);
    assert_int_equal(kz_alone_entries(2), 5);
    assert_int_equal(kz_alone_field(2, 3), 7);
}

static void a_late_rejection_does_not_lead_back_behind_what_matches(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    kz_alone_lead();
    kz_alone_answer(1, 0, 2);
    kz_alone_submit(3);
    kz_alone_answer(1, 3, 2); /* a frame was lost: libraft probes behind entry 2 */
    kz_alone_answer(1, 2, 1); /* from before entry 2 was there */
    kz_alone_tick();
    kz_alone_tick();
    assert_int_equal(kz_alone_field(1, 1), 5);
    assert_int_equal(kz_driver_match(kz_alone.driver, 1), 2);
    kz_alone_answer(1, 0, 5);
    assert_int_equal(kz_driver_match(kz_alone.driver, 1), 5);
}

static void one_load_at_a_time_and_heartbeats_meanwhile(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0); /* it has nothing */
    assert_int_equal(kz_alone.load_count, 1);
    assert_int_equal(kz_alone.load_first, 1);
    assert_int_equal(kz_alone.load_count_max, 22);
    kz_alone_tick(); /* The last commit is announced first. */
    for (unsigned i = 0; i < 4; i++) {
        unsigned frames = kz_alone.to[2].count;
        kz_alone_tick();
        kz_alone_answer(1, 0, 22);
        assert_int_equal(kz_alone.to[2].count, frames + 1);
        assert_int_equal(kz_alone_entries(2), 0);
        assert_int_equal(kz_alone_field(2, 1), 0);
    }
    assert_int_equal(kz_alone.load_count, 1);
}

static void a_load_is_sent_when_it_comes_and_the_next_one_asked_for(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0);
    load(1, kz_test_applications(1, 1, 1));
    assert_int_equal(kz_alone_entries(2), 1);
    assert_int_equal(kz_alone.load_count, 2);
    assert_int_equal(kz_alone.load_first, 2);
    load(2, kz_test_applications(2, 21, 2));
    assert_int_equal(kz_alone_entries(2), 21);
    assert_int_equal(kz_alone_field(2, 1), 1);
    assert_int_equal(kz_alone_field(2, 2), 1);
    assert_int_equal(kz_alone.load_count, 2);
}

static void a_load_serves_a_stream_that_has_moved_on(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0);
    kz_alone_answer(2, 0, 5);
    kz_alone_answer(2, 8, 5);
    assert_int_equal(kz_alone.load_count, 1);
    load(1, kz_test_applications(1, 22, 2));
    assert_int_equal(kz_alone_entries(2), 17);
    assert_int_equal(kz_alone_field(2, 1), 5);
    assert_int_equal(kz_alone.load_count, 1);
}

/* Entry 1 has term 1, and the entries 2 to 22 have term 2. */
static void a_load_is_sent_only_if_it_is_part_of_the_log(void **state)
{
    (void)state;
    static const struct {
        uint32_t count;
        uint64_t first_term;
        uint64_t last_term;
        bool is_sent;
    } cases[] = {{2, 1, 2, true}, {22, 1, 2, true}, {2, 1, 1, false}, {23, 1, 2, false}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        lead_past("vvv", 20);
        kz_alone_answer(2, 1, 0);
        uint64_t sent = kz_alone.to[2].entry_count;
        struct kz_batch *batch = kz_batch_create(1, cases[i].count, 4000);
        for (uint32_t j = 0; j < cases[i].count; j++)
            kz_test_application(batch, j == 0 ? cases[i].first_term : cases[i].last_term, 0, j);
        load(1, batch);
        assert_int_equal(kz_alone.to[2].entry_count - sent, cases[i].is_sent ? cases[i].count : 0);
    }
}

static void a_load_is_dropped_if_its_stream_has_stopped(void **state)
{
    (void)state;
    enum { DEPOSED, REJECTED, SILENT, OTHER_LOAD, CASES };
    for (unsigned cause = 0; cause < CASES; cause++) {
        lead_past("vvv", 20);
        kz_alone_answer(2, 1, 0);
        if (cause == DEPOSED) assert_int_equal(kz_alone_append(1, 3, 22, 2, 0, 0, 0), KZ_OK);
        if (cause == REJECTED) kz_alone_answer(2, 9, 0);
        if (cause == SILENT) kz_alone.now += KZ_ALONE_ELECTION_MS;
        unsigned frames = kz_alone.to[2].count;
        uint64_t first = cause == OTHER_LOAD ? 2 : 1;
        load(first, kz_test_applications(first, 1, first));
        assert_int_equal(kz_alone.to[2].count, frames);
        assert_int_equal(kz_alone.load_count, 1);
    }
}

static void a_load_that_begins_after_the_next_entry_is_not_sent(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0);
    load(1, kz_test_applications(1, 1, 1));
    kz_alone_answer(2, 1, 0); /* The stream restarts while entry 2 is being loaded. */
    kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
    uint64_t sent = kz_alone.to[2].entry_count;
    load(2, kz_test_applications(2, 21, 2));
    assert_int_equal(kz_alone.to[2].entry_count, sent);
    assert_int_equal(kz_alone.load_first, 1);
    assert_int_equal(kz_alone.load_count, 3);
}

static void new_entries_follow_the_loaded_ones_without_a_gap(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0);
    kz_alone_answer(2, 0, 1);
    load(1, kz_test_applications(1, 1, 1));
    assert_int_equal(kz_alone.load_count_max, 21);
    kz_alone_submit(3);
    assert_int_equal(kz_alone_entries(2), 0);
    load(2, kz_test_applications(2, 21, 2));
    assert_int_equal(kz_alone_field(2, 1), 1);
    assert_int_equal(kz_alone_entries(2), 24);
}

static void followers_that_need_the_same_share_a_load(void **state)
{
    (void)state;
    lead_past("vvvvv", 20);
    kz_alone_answer(4, 1, 0);
    kz_alone_answer(5, 1, 0);
    assert_int_equal(kz_alone.load_count, 1);
    load(1, kz_test_applications(1, 1, 1));
    assert_int_equal(kz_alone_entries(4), 1);
    assert_int_equal(kz_alone_entries(5), 1);
    assert_int_equal(kz_alone.load_count, 2);
}

static void nothing_is_loaded_for_a_follower_that_is_silent(void **state)
{
    (void)state;
    lead_past("vvv", 20);
    kz_alone_answer(2, 1, 0);
    load(1, NULL);
    uint64_t silent_from = kz_alone.now + 300;
    while (kz_alone.now < silent_from) {
        kz_alone_tick();
        kz_alone_answer(1, 0, 22);
    }
    unsigned loads = kz_alone.load_count;
    load(kz_alone.load_first, NULL);
    for (unsigned i = 0; i < 5; i++) {
        kz_alone_tick();
        kz_alone_answer(1, 0, 22);
        assert_int_equal(kz_alone_entries(2), 0);
    }
    assert_int_equal(kz_alone.load_count, loads);
    kz_alone_answer(2, 0, 0);
    kz_alone_tick();
    kz_alone_tick();
    assert_int_equal(kz_alone.load_count, loads + 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(what_goes_to_both_followers_goes_once_to_each),
        KZ_ALONE_TEST(entries_sent_again_carry_the_commit_index_of_now),
        KZ_ALONE_TEST(a_late_rejection_does_not_lead_back_behind_what_matches),
        KZ_ALONE_TEST(one_load_at_a_time_and_heartbeats_meanwhile),
        KZ_ALONE_TEST(a_load_is_sent_when_it_comes_and_the_next_one_asked_for),
        KZ_ALONE_TEST(a_load_serves_a_stream_that_has_moved_on),
        KZ_ALONE_TEST(a_load_is_sent_only_if_it_is_part_of_the_log),
        KZ_ALONE_TEST(a_load_is_dropped_if_its_stream_has_stopped),
        KZ_ALONE_TEST(a_load_that_begins_after_the_next_entry_is_not_sent),
        KZ_ALONE_TEST(new_entries_follow_the_loaded_ones_without_a_gap),
        KZ_ALONE_TEST(followers_that_need_the_same_share_a_load),
        KZ_ALONE_TEST(nothing_is_loaded_for_a_follower_that_is_silent),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
