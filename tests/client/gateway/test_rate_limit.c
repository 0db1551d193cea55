/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that rate limits hold among as many subjects as a country has. */
#include "tests/statemachine/base/testing.h"

#include "client/services/shared/requests/rate_limit.h"

#define LIMIT  KZ_LIMIT_APPLICATIONS_OF_CHILD
#define DAY_MS 86400000

static uint32_t take(struct kz_rate_limit *limits, uint64_t subject, uint32_t times,
                     uint64_t now_ms)
{
    return kz_rate_limit_take(limits, LIMIT, &subject, sizeof subject, times, now_ms);
}

static void a_limit_that_was_reached_outlasts_single_requests_of_all_other_children(void **state)
{
    (void)state;
    struct kz_rate_limit *limits = kz_rate_limit_create();
    uint32_t quota = kz_rate_limit_max(limits, LIMIT);

    /* Three subjects leave a counter for the others even if they share a bucket. */
    for (uint64_t subject = 1; subject <= 3; subject++)
        assert_int_equal(take(limits, subject, quota, 1), 0);
    for (uint64_t subject = 4; subject < 450000; subject++)
        assert_int_equal(take(limits, subject, 1, 2), 0);
    for (uint64_t subject = 1; subject <= 3; subject++) {
        assert_int_equal(take(limits, subject, 1, 3), DAY_MS - 2);
        assert_int_equal(take(limits, subject, quota, DAY_MS + 1), 0);
    }
    kz_rate_limit_destroy(limits);
}

static void the_counters_of_an_ended_window_are_reused(void **state)
{
    (void)state;
    struct kz_rate_limit *limits = kz_rate_limit_create();

    for (uint64_t subject = 4; subject < 200000; subject++)
        assert_int_equal(take(limits, subject, 5, 1), 0);
    assert_int_equal(take(limits, 1, 4, DAY_MS + 1), 0);
    for (uint64_t subject = 200000; subject < 400000; subject++)
        assert_int_equal(take(limits, subject, 1, DAY_MS + 1), 0);
    assert_int_equal(take(limits, 1, 2, DAY_MS + 1), DAY_MS);
    kz_rate_limit_destroy(limits);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_limit_that_was_reached_outlasts_single_requests_of_all_other_children),
        cmocka_unit_test(the_counters_of_an_ended_window_are_reused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
