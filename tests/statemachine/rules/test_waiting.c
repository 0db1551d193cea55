/* SPDX-License-Identifier: Apache-2.0 */
#include "statemachine/positions/waiting_list_copy.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define APPLICATIONS 300

static void apply_for(struct town *town, int i)
{
    struct kz_entry entry = town_entry(KZ_APPLICATION);
    entry.application.territory = 1;
    entry.application.birth_year = (uint16_t)(2021 - i % 3);
    entry.application.kind = i % 5 == 0;
    entry.application.category = i % 4 == 0 ? KZ_FIRST_PRIORITY : KZ_GENERAL;
    entry.application.child[0] = (uint8_t)i;
    entry.application.child[1] = (uint8_t)(i >> 8);
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static void check_copy(const struct town *town, const struct kz_waiting_copy *copy)
{
    struct kz_machine_metrics figures;
    uint64_t count = 0;

    for (uint32_t i = 0; i < copy->count; i++) {
        const struct kz_positions_queue *queue = &copy->queues[i];
        for (uint32_t place = 0; place < queue->count; place++) {
            struct kz_application_view view;
            assert_true(kz_machine_application(town->machine, queue->applications[place], &view));
            assert_int_equal(view.position, place + 1);
            assert_int_equal(view.queue.birth_year, queue->birth_year);
            assert_int_equal(view.queue.kind, queue->kind);
        }
        count += queue->count;
    }
    kz_machine_metrics(town->machine, &figures);
    assert_int_equal(count, figures.waiting);
}

static void every_waiting_application_is_copied_at_its_position(void **state)
{
    struct town town = town_create();
    struct kz_waiting_copy copy;
    (void)state;

    kz_waiting_capture(town.machine, &kz_allocator_system, &copy);
    assert_int_equal(copy.count, 0);
    kz_waiting_release(&copy, &kz_allocator_system);

    for (int i = 0; i < APPLICATIONS; i++)
        apply_for(&town, i);
    kz_waiting_capture(town.machine, &kz_allocator_system, &copy);
    assert_int_equal(copy.count, 6);
    for (uint32_t i = 0; i < copy.count; i++) {
        assert_int_equal(copy.queues[i].birth_year, 2019 + i / 2);
        assert_int_equal(copy.queues[i].kind, i % 2 == 0 ? KZ_CORRECTIONAL : KZ_ORDINARY);
    }
    check_copy(&town, &copy);
    kz_waiting_release(&copy, &kz_allocator_system);
    town_destroy(&town);
}

static void queues_of_several_groups_are_copied(void **state)
{
    struct town town = town_create();
    struct kz_waiting_copy copy;
    (void)state;

    town_vacancy(&town, 1, 1); /* It creates a queue, for 2021, that stays empty. */
    for (uint8_t i = 0; i < 200; i++) {
        struct kz_entry entry = town_entry(KZ_APPLICATION);
        entry.application = (struct kz_application_fields){.territory = 1,
                                                           .birth_year = 2000 + i % 21,
                                                           .kind = i % 2,
                                                           .category = KZ_GENERAL,
                                                           .child = {1, i}};
        assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    }
    kz_waiting_capture(town.machine, &kz_allocator_system, &copy);
    assert_true(copy.count == 42 && copy.count > KZ_QUEUE_GROUP);
    check_copy(&town, &copy);
    kz_waiting_release(&copy, &kz_allocator_system);
    town_destroy(&town);
}

static void a_queue_is_equal_only_with_the_same_id_and_the_same_order(void **state)
{
    static const uint64_t numbers[] = {5, 6, 7};
    static const uint64_t swapped[] = {5, 7, 6};
    struct kz_positions_queue earlier[] = {
        {1, 2020, KZ_CORRECTIONAL, 3, numbers}, {1, 2020, KZ_ORDINARY, 3, numbers},
        {1, 2021, KZ_ORDINARY, 3, numbers},     {2, 2019, KZ_ORDINARY, 3, numbers},
        {4, 2019, KZ_ORDINARY, 3, numbers},
    };
    const struct kz_positions_queue later[] = {
        {1, 2020, KZ_ORDINARY, 3, numbers}, {1, 2021, KZ_ORDINARY, 3, swapped},
        {2, 2019, KZ_ORDINARY, 2, numbers}, {3, 2019, KZ_ORDINARY, 3, numbers},
        {4, 2019, KZ_ORDINARY, 3, numbers}, {5, 2019, KZ_ORDINARY, 3, numbers},
    };
    const int expected[] = {1, -1, -1, -1, 4, -1};
    const struct kz_waiting_copy copy = {.queues = earlier, .count = 5};
    uint32_t cursor = 0;
    (void)state;

    for (int i = 0; i < 6; i++) {
        bool is_found = kz_waiting_find_equal(&copy, &later[i], &cursor);
        assert_int_equal(is_found ? (int)cursor : -1, expected[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_waiting_application_is_copied_at_its_position),
        cmocka_unit_test(queues_of_several_groups_are_copied),
        cmocka_unit_test(a_queue_is_equal_only_with_the_same_id_and_the_same_order),
    };
    return cmocka_run_group_tests_name("waiting", tests, NULL, NULL);
}
