/* SPDX-License-Identifier: Apache-2.0 */
/* Who waits: against a plain model, and at the edges. */
#include "node/core/clients/inflight.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define CAPACITY 64

static struct kz_inflight inflight;
static struct kz_submission *submission;

static int begin(void **state)
{
    (void)state;
    kz_inflight_init(&inflight, CAPACITY, 12345);
    submission = kz_submission_create(2, 7, 1000);
    return 0;
}

static int end(void **state)
{
    (void)state;
    submission->waiting = UINT16_MAX; /* it belongs to this test */
    kz_inflight_finish(&inflight);
    free(submission);
    return 0;
}

static struct kz_waiter waiter(uint64_t index, uint64_t request)
{
    struct kz_waiter made = {.index = index, .term = 1, .submission = submission};
    memcpy(made.request, &request, sizeof(request));
    return made;
}

static void add(uint64_t index, uint64_t request)
{
    struct kz_waiter made = waiter(index, request);
    kz_inflight_add(&inflight, &made);
}

static void defer(uint64_t round)
{
    struct kz_deferred *deferred = calloc(1, sizeof(*deferred));
    assert_non_null(deferred);
    *deferred = (struct kz_deferred){.submitted.submission = submission, .round = round};
    kz_inflight_defer(&inflight, KZ_LANE_PLAIN, deferred);
}

static bool has(uint64_t request)
{
    uint8_t id[KZ_ID_SIZE] = {0};
    memcpy(id, &request, sizeof(request));
    return kz_inflight_has(&inflight, id);
}

static void waiters_leave_in_order_at_both_ends(void **state)
{
    (void)state;
    for (uint64_t i = 1; i <= 5; i++)
        add(i, 0);
    assert_int_equal(kz_inflight_front(&inflight)->index, 1);
    assert_int_equal(kz_inflight_back(&inflight)->index, 5);
    assert_int_equal(kz_inflight_pop_front(&inflight).index, 1);
    assert_int_equal(kz_inflight_pop_back(&inflight).index, 5);
    assert_int_equal(kz_inflight_front(&inflight)->index, 2);
    assert_int_equal(kz_inflight_back(&inflight)->index, 4);
    while (kz_inflight_front(&inflight) != NULL)
        kz_inflight_pop_front(&inflight);
    assert_null(kz_inflight_back(&inflight));
}

static void actors_in_flight_are_counted(void **state)
{
    (void)state;
    struct kz_waiter actor = waiter(1, 0);
    actor.changed_actor = 7;
    kz_inflight_add(&inflight, &actor);
    add(2, 0);
    assert_int_equal(inflight.actors, 1);
    kz_inflight_pop_back(&inflight);
    assert_int_equal(inflight.actors, 1);
    kz_inflight_pop_front(&inflight);
    assert_int_equal(inflight.actors, 0);
}

static void whoever_waits_is_counted(void **state)
{
    (void)state;
    add(1, 9);
    add(2, 0);
    defer(1);
    assert_int_equal(kz_inflight_count(&inflight), 2 + 1);
    kz_inflight_pop_front(&inflight);
    assert_int_equal(kz_inflight_count(&inflight), 1 + 1);
    free(kz_inflight_pop_deferred(&inflight, KZ_LANE_PLAIN));
    assert_int_equal(kz_inflight_count(&inflight), 1);
}

static void deferred_commands_leave_in_the_order_in_which_they_came(void **state)
{
    (void)state;
    for (uint64_t round = 1; round <= 5; round++)
        defer(round);
    for (uint64_t round = 1; round <= 4; round++) {
        struct kz_deferred *deferred = kz_inflight_pop_deferred(&inflight, KZ_LANE_PLAIN);
        assert_int_equal(deferred->round, round);
        free(deferred);
    }
    defer(6); /* the last two are left to the end */
}

/* Random adds and pops: the table holds exactly the ids of the ring. */
static void ids_are_there_exactly_while_they_wait(void **state)
{
    (void)state;
    bool model[200] = {false};
    uint64_t index = 1;
    srand(1);
    for (int step = 0; step < 20000; step++) {
        uint64_t request = 1 + (uint64_t)(rand() % 199);
        if (rand() % 2 == 0 && kz_inflight_count(&inflight) < CAPACITY && !model[request]) {
            add(index++, request);
            model[request] = true;
        } else if (inflight.waiters > 0) {
            bool front = rand() % 3 > 0;
            const struct kz_waiter *gone =
                front ? kz_inflight_front(&inflight) : kz_inflight_back(&inflight);
            uint64_t id;
            memcpy(&id, gone->request, sizeof(id));
            model[id] = false;
            if (front)
                kz_inflight_pop_front(&inflight);
            else
                kz_inflight_pop_back(&inflight);
        }
        assert_int_equal(has(request), model[request]);
    }
    for (uint64_t request = 1; request < 200; request++)
        assert_int_equal(has(request), model[request]);
}

static void only_an_intake_that_is_still_in_flight_excludes(void **state)
{
    const struct kz_application_fields child = {.territory = 1, .birth_year = 2021};
    struct kz_waiter opening = waiter(1, 1), closure = waiter(2, 2);
    (void)state;

    opening.intake = (struct kz_intake){1, 2020, 2022};
    closure.intake = (struct kz_intake){1, 1, 0};
    kz_inflight_add(&inflight, &opening);
    kz_inflight_add(&inflight, &closure);
    assert_true(kz_inflight_excludes(&inflight, &child));
    (void)kz_inflight_pop_back(&inflight);
    assert_false(kz_inflight_excludes(&inflight, &child));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(actors_in_flight_are_counted, begin, end),
        cmocka_unit_test_setup_teardown(waiters_leave_in_order_at_both_ends, begin, end),
        cmocka_unit_test_setup_teardown(whoever_waits_is_counted, begin, end),
        cmocka_unit_test_setup_teardown(deferred_commands_leave_in_the_order_in_which_they_came,
                                        begin, end),
        cmocka_unit_test_setup_teardown(ids_are_there_exactly_while_they_wait, begin, end),
        cmocka_unit_test_setup_teardown(only_an_intake_that_is_still_in_flight_excludes, begin,
                                        end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
