/* SPDX-License-Identifier: Apache-2.0 */
/* Merges seeded random walks of a position near the head of its queue. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/explain/daily_position_changes.h"

#define SEED_COUNT 3000
#define MOVE_COUNT 60
#define MINUTE_MS  INT64_C(60000)

struct walk {
    uint64_t random;
    uint32_t position;
    struct kz_step step;
    struct kz_daily_summary summary;
};

static uint32_t draw(struct walk *walk, uint32_t count)
{
    walk->random = walk->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(walk->random >> 33) % count;
}

static void take(struct walk *walk, enum kz_cause cause, uint32_t after)
{
    bool is_import = cause == KZ_CAUSE_OWN_IMPORTED || cause == KZ_CAUSE_IMPORTED;
    struct kz_move move = {.cause = cause, .before = walk->position, .after = after, .count = 1};

    if (is_import) move.operation = KZ_OPERATION_IMPORT;
    walk->step.index++;
    walk->step.time += draw(walk, 30) == 0 ? 24 * 60 * MINUTE_MS : MINUTE_MS;
    kz_daily_summary_take(&walk->summary, &walk->step, &move);
    walk->position = after;
}

static void take_random_move(struct walk *walk)
{
    static const enum kz_cause causes[] = {KZ_CAUSE_WITHDREW, KZ_CAUSE_CALLED,    KZ_CAUSE_UNUSED,
                                           KZ_CAUSE_IMPORTED, KZ_CAUSE_CORRECTED, KZ_CAUSE_RATIO};
    uint32_t kind = draw(walk, 20);

    if (walk->position == 0) {
        take(walk, KZ_CAUSE_OWN_READY, 1 + draw(walk, 4));
    } else if (kind == 0) {
        take(walk, KZ_CAUSE_OWN_RESTED, 0);
    } else if (kind == 1) {
        take(walk, KZ_CAUSE_OWN_NEW_CODE, walk->position);
    } else {
        take(walk, causes[draw(walk, sizeof causes / sizeof *causes)], 1 + draw(walk, 4));
    }
}

static void check_lines(const struct walk *walk, uint64_t seed)
{
    uint32_t first_index = 0;
    int32_t position = 0;

    for (size_t i = 0; i < walk->summary.count; i++) {
        const struct kz_day_cause *line = &walk->summary.causes[i];
        bool is_leaving = line->move.cause == KZ_CAUSE_OWN_RESTED;
        if (line->before != position || (is_leaving ? line->after != 0 : line->after < 1))
            fail_msg("seed %d: line %zu moves from %d to %d", (int)seed, i, line->before,
                     line->after);
        if (!is_leaving && position != 0) assert_int_equal(line->by, line->after - line->before);
        position = line->after;
        assert_true(line->first_index > first_index); /* Decisions keep their order. */
        first_index = line->first_index;
    }
    assert_int_equal(position, walk->position);
}

static void the_lines_are_a_chain_of_positions_that_a_queue_has(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
        struct walk walk = {.random = seed};
        take(&walk, seed % 2 == 0 ? KZ_CAUSE_OWN_JOINED : KZ_CAUSE_OWN_IMPORTED, 2);
        for (int i = 0; i < MOVE_COUNT; i++) {
            take_random_move(&walk);
            check_lines(&walk, seed);
        }
        kz_daily_summary_finish(&walk.summary);
    }
}

static void a_cause_gets_a_second_line_only_if_it_must(void **state)
{
    (void)state;
    struct kz_daily_summary summary = {0};
    const struct kz_step step = {0};
    const struct kz_move forward = {.cause = KZ_CAUSE_WITHDREW, .before = 3, .after = 2};
    const struct kz_move back = {.cause = KZ_CAUSE_UNUSED, .before = 2, .after = 3};

    for (int round = 1; round <= 9; round++) {
        kz_daily_summary_take(&summary, &step, &forward);
        kz_daily_summary_take(&summary, &step, &back);
        assert_int_equal(summary.count, round < 3 ? 2 : 3);
    }
    kz_daily_summary_finish(&summary);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_lines_are_a_chain_of_positions_that_a_queue_has),
        cmocka_unit_test(a_cause_gets_a_second_line_only_if_it_must),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
