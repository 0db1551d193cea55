/* SPDX-License-Identifier: Apache-2.0 */
#include "statemachine/positions/position_hasher.h"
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

static void the_smallest_slice_copies_one_queue(void **state)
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
    struct kz_waiting_copier copier = {0};
    kz_waiting_begin(&copier, town.machine);
    for (int i = 0; i < 42; i++)
        assert_true(kz_waiting_continue(&copier, 1, &copy));
    assert_false(kz_waiting_continue(&copier, 1, &copy));
    assert_int_equal(copy.count, 42);
    check_copy(&town, &copy);
    kz_waiting_release(&copy, &kz_allocator_system);
    town_destroy(&town);
}

/* Compares HASHER's root with the plain one. Returns the number of positions that it hashed. */
static uint64_t check_root(struct kz_position_hasher *hasher, const struct town *town)
{
    struct kz_waiting_copy copy;
    uint8_t expected[KZ_LEAF_HASH_SIZE] = {0};
    uint8_t root[KZ_LEAF_HASH_SIZE];
    uint64_t before = hasher->hashed_count;

    kz_waiting_capture(town->machine, &kz_allocator_system, &copy);
    if (copy.count > 0) kz_positions_root(copy.queues, copy.count, expected);
    assert_int_equal(kz_position_hasher_root(hasher, town->machine, root), copy.count);
    assert_memory_equal(root, expected, sizeof root);
    kz_waiting_release(&copy, &kz_allocator_system);
    return hasher->hashed_count - before;
}

static void only_changed_chunks_are_hashed_again(void **state)
{
    struct town town = town_create();
    struct kz_position_hasher hasher = {0};
    (void)state;

    for (int i = 0; i < APPLICATIONS; i++)
        (void)town_application(&town, KZ_GENERAL);
    assert_int_equal(check_root(&hasher, &town), APPLICATIONS);
    assert_int_equal(check_root(&hasher, &town), 0);
    (void)town_application(&town, KZ_GENERAL);
    assert_int_equal(check_root(&hasher, &town), (APPLICATIONS + 1) % 128);
    kz_position_hasher_finish(&hasher);
    town_destroy(&town);
}

/* check_positions.c covers all entry types, but its queues are shorter than a chunk. */
static void the_hasher_gives_the_plain_root_while_a_queue_grows_and_shrinks(void **state)
{
    struct town town = town_create();
    struct kz_position_hasher hasher = {0};
    uint64_t numbers[1000];
    uint64_t seed = TOWN_SEED;
    uint32_t count = 0;
    (void)state;

    for (uint32_t step = 0; step < 800 || count > 0; step++) {
        seed = seed * UINT64_C(6364136223846793005) + 1;
        uint32_t random = (uint32_t)(seed >> 32);
        if (count == 0 || (step < 800 && random % 4 > 0)) {
            numbers[count++] = town_application(&town, random % 7 ? KZ_GENERAL : KZ_FIRST_PRIORITY);
        } else {
            uint32_t chosen = random % 5 == 0 ? count - 1 : (random >> 8) % count;
            struct kz_entry entry = town_entry(KZ_WITHDRAW);
            entry.claim.application = numbers[chosen];
            assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
            numbers[chosen] = numbers[--count];
        }
        if (random % 3 == 0 || count == 0) (void)check_root(&hasher, &town);
    }
    kz_position_hasher_finish(&hasher);
    town_destroy(&town);
}

static void the_root_changes_when_one_of_two_queues_is_emptied(void **state)
{
    struct town town = town_create();
    struct kz_position_hasher hasher = {0};
    struct kz_entry withdrawal = town_entry(KZ_WITHDRAW);
    (void)state;

    apply_for(&town, 1);
    apply_for(&town, 2);
    withdrawal.claim.application = kz_machine_applied(town.machine);
    assert_int_equal(check_root(&hasher, &town), 2);
    assert_int_equal(town_apply(&town, withdrawal), KZ_RESULT_OK);
    assert_int_equal(check_root(&hasher, &town), 0);
    kz_position_hasher_finish(&hasher);
    town_destroy(&town);
}

static void a_ledger_that_is_too_large_for_the_memo_allocates_none(void **state)
{
    struct town town = town_create();
    struct kz_position_hasher hasher = {0};
    (void)state;

    for (int i = 0; i <= KZ_POSITIONS_MEMO_WAITING_MAX; i++)
        apply_for(&town, i);
    (void)check_root(&hasher, &town);
    assert_null(hasher.memo);

    struct kz_entry withdrawal = town_entry(KZ_WITHDRAW);
    withdrawal.claim.application = kz_machine_applied(town.machine) - 1;
    assert_int_equal(town_apply(&town, withdrawal), KZ_RESULT_OK);
    (void)check_root(&hasher, &town);
    assert_non_null(hasher.memo);
    kz_position_hasher_finish(&hasher);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_waiting_application_is_copied_at_its_position),
        cmocka_unit_test(the_smallest_slice_copies_one_queue),
        cmocka_unit_test(only_changed_chunks_are_hashed_again),
        cmocka_unit_test(the_hasher_gives_the_plain_root_while_a_queue_grows_and_shrinks),
        cmocka_unit_test(the_root_changes_when_one_of_two_queues_is_emptied),
        cmocka_unit_test(a_ledger_that_is_too_large_for_the_memo_allocates_none),
    };
    return cmocka_run_group_tests_name("waiting", tests, NULL, NULL);
}
