/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when an image is due, with a state that leaves no memory for a builder. */
#include "node/shell/image_builder.h"
#include "node/shell/image_schedule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static uint64_t failures_at(struct kz_image_schedule *schedule, uint64_t index)
{
    const struct kz_core_metrics core = {
        .applied_index = index, .replay_target = 50, .machine = {.bytes = 501}};

    kz_image_schedule_run(schedule, &core);
    assert_int_equal(schedule->builder, 0);
    return schedule->failure_count;
}

static void lack_of_memory_is_reported_once_in_each_interval_after_the_replay(void **state)
{
    struct kz_image_schedule schedule = {.interval = 10, .state_bytes_max = 1000};

    (void)state;
    assert_int_equal(failures_at(&schedule, 49), 0);
    assert_int_equal(failures_at(&schedule, 50), 1);
    assert_int_equal(failures_at(&schedule, 59), 1);
    assert_int_equal(failures_at(&schedule, 60), 2);
}

static void no_image_is_due_without_an_interval(void **state)
{
    struct kz_image_schedule schedule = {.state_bytes_max = 1000};

    (void)state;
    assert_int_equal(failures_at(&schedule, UINT32_MAX), 0);
}

int main(int argc, char **argv)
{
    /* A builder that starts by mistake executes this program, and must not run the tests again. */
    if (kz_image_builder_is_invoked(argc, argv)) return 1;

    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lack_of_memory_is_reported_once_in_each_interval_after_the_replay),
        cmocka_unit_test(no_image_is_due_without_an_interval),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
