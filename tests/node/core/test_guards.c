/* SPDX-License-Identifier: Apache-2.0 */
/* The quota of refusals and the clock's guard, as functions of the time that they are given. */
#include "node/core/clients/authorization.h"
#include "node/core/peers/clock_skew.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

/* ---- Quota ---- */

#define MINUTE 60000

static struct kz_quota quota;

static void a_quota_is_over_until_the_minute_is(void **state)
{
    (void)state;
    kz_quota_init(&quota, 100);
    for (int i = 0; i < 100; i++) {
        assert_int_equal(kz_quota_wait_ms(&quota, 1, 5 * MINUTE + i), 0);
        kz_quota_count(&quota, 1, 5 * MINUTE + i);
    }
    assert_int_equal(kz_quota_wait_ms(&quota, 1, 5 * MINUTE + 100), MINUTE - 100);
    assert_int_equal(kz_quota_wait_ms(&quota, 1, 6 * MINUTE - 1), 1);
    assert_int_equal(kz_quota_wait_ms(&quota, 1, 6 * MINUTE), 0);
    kz_quota_count(&quota, 1, 6 * MINUTE);
    assert_int_equal(kz_quota_wait_ms(&quota, 1, 6 * MINUTE), 0);
}

static void an_actor_spends_nobody_elses_quota(void **state)
{
    (void)state;
    kz_quota_init(&quota, 1);
    kz_quota_count(&quota, 1, 0);
    kz_quota_count(&quota, KZ_QUOTA_COUNTERS - 1, 0);
    assert_true(kz_quota_wait_ms(&quota, 1, 0) > 0);
    for (uint32_t actor = 2; actor < KZ_QUOTA_COUNTERS - 1; actor++)
        assert_int_equal(kz_quota_wait_ms(&quota, actor, 0), 0);
    assert_int_equal(kz_quota_wait_ms(&quota, 0, 0), 0);
}

/* ---- Clock ---- */

static struct kz_clock clock_guard;

static struct kz_membership_fields voters(unsigned count)
{
    struct kz_membership_fields members = {.count = (uint8_t)count};
    for (unsigned i = 0; i < count; i++)
        members.members[i] = (struct kz_member){.id = i + 1, .role = KZ_VOTER};
    return members;
}

static void a_jump_past_a_second_is_told_and_forgets_the_offsets(void **state)
{
    (void)state;
    kz_clock_init(&clock_guard, 1, 1);
    struct kz_membership_fields members = voters(3);
    assert_int_equal(kz_clock_check(&clock_guard, 5000, 1000000), 0);
    kz_clock_measured(&clock_guard, 2, false, 5000, 5002, 1000002, 1000001, 0);
    assert_true(kz_clock_agrees(&clock_guard, 5002, &members, 1, KZ_AGREE_TIME));
    assert_int_equal(kz_clock_check(&clock_guard, 5100, 1000100 + 1000), 0);
    assert_true(kz_clock_agrees(&clock_guard, 5100, &members, 1, KZ_AGREE_TIME));
    assert_int_equal(kz_clock_check(&clock_guard, 5200, 1000200 - 1001), -1001);
    assert_false(kz_clock_agrees(&clock_guard, 5200, &members, 1, KZ_AGREE_TIME));
    assert_int_equal(kz_clock_check(&clock_guard, 5300, 1000300 - 1001), 0);
}

static void agreement_needs_a_majority_within_five_seconds(void **state)
{
    (void)state;
    static const struct {
        unsigned voters;
        int64_t offsets[4]; /* of nodes 2 …; INT64_MIN: not measured */
        bool agrees;
    } cases[] = {
        {1, {0}, true},
        {2, {INT64_MIN}, false},
        {2, {5000}, true},
        {3, {INT64_MIN, INT64_MIN}, false},
        {3, {5000, INT64_MIN}, true},
        {3, {5001, -5001}, false},
        {3, {-5000, 900000}, true},
        {5, {0, 90000, 90000, INT64_MIN}, false},
        {5, {0, 0, 90000, INT64_MIN}, true},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct kz_membership_fields members = voters(cases[i].voters);
        kz_clock_init(&clock_guard, 1, 1);
        kz_clock_check(&clock_guard, 5000, 1000000);
        for (unsigned other = 2; other <= cases[i].voters; other++) {
            int64_t offset = cases[i].offsets[other - 2];
            if (offset == INT64_MIN) continue;
            kz_clock_measured(&clock_guard, other, false, 5000, 5000, 1000000, 1000000 + offset, 0);
        }
        assert_int_equal(kz_clock_agrees(&clock_guard, 5000, &members, 1, KZ_AGREE_TIME),
                         cases[i].agrees);
    }
}

static void a_measurement_grows_old(void **state)
{
    (void)state;
    struct kz_membership_fields members = voters(3);
    kz_clock_init(&clock_guard, 1, 1);
    kz_clock_measured(&clock_guard, 2, false, 5000, 5000, 1000000, 1000000, 0);
    assert_true(
        kz_clock_agrees(&clock_guard, 5000 + KZ_CLOCK_FRESH_MS, &members, 1, KZ_AGREE_TIME));
    assert_false(
        kz_clock_agrees(&clock_guard, 5001 + KZ_CLOCK_FRESH_MS, &members, 1, KZ_AGREE_TIME));
}

static void half_of_the_way_is_counted_and_a_slow_answer_is_not(void **state)
{
    (void)state;
    struct kz_membership_fields members = voters(3);
    kz_clock_init(&clock_guard, 1, 1);
    kz_clock_measured(&clock_guard, 2, false, 5000, 7000, 1002000, 1000000 + 6000, 0);
    assert_true(kz_clock_agrees(&clock_guard, 7000, &members, 1, KZ_AGREE_TIME)); /* 4000 + 1000 */
    kz_clock_init(&clock_guard, 1, 1);
    kz_clock_measured(&clock_guard, 2, false, 5000, 5001 + KZ_CLOCK_FRESH_MS, 1000000, 1000000, 0);
    assert_false(
        kz_clock_agrees(&clock_guard, 5001 + KZ_CLOCK_FRESH_MS, &members, 1, KZ_AGREE_TIME));
    kz_clock_measured(&clock_guard, 2, false, 9000, 8000, 1000000, 1000000,
                      0); /* from the future */
    assert_false(kz_clock_agrees(&clock_guard, 9000, &members, 1, KZ_AGREE_TIME));
}

static void a_demonstration_has_its_tolerances_at_its_rate(void **state)
{
    (void)state;
    struct kz_membership_fields members = voters(3);
    kz_clock_init(&clock_guard, 1, 2000);
    assert_int_equal(kz_clock_check(&clock_guard, 5000, 0), 0);
    assert_int_equal(kz_clock_check(&clock_guard, 5010, 20000 + 1999999), 0);
    kz_clock_measured(&clock_guard, 2, false, 5010, 5010, 20000, 20000 + 5000 * 2000, 0);
    assert_true(kz_clock_agrees(&clock_guard, 5010, &members, 1, KZ_AGREE_TIME));
    assert_int_not_equal(kz_clock_check(&clock_guard, 5020, 40000 + 2000001), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_quota_is_over_until_the_minute_is),
        cmocka_unit_test(an_actor_spends_nobody_elses_quota),
        cmocka_unit_test(a_jump_past_a_second_is_told_and_forgets_the_offsets),
        cmocka_unit_test(agreement_needs_a_majority_within_five_seconds),
        cmocka_unit_test(a_measurement_grows_old),
        cmocka_unit_test(half_of_the_way_is_counted_and_a_slow_answer_is_not),
        cmocka_unit_test(a_demonstration_has_its_tolerances_at_its_rate),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
