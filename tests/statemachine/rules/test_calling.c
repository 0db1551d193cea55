/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the formula for the positions (R8) with the calling order (R7) as the kz_calling_*
 * functions define it, for all small queues, ratios and cycle positions. */
#include "tests/statemachine/rules/town.h"

#include "statemachine/rules/internal.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define TURNS_MAX    3
#define SET_SIZE_MAX 5
#define QUEUE_MAX    (KZ_WAITING_SETS * SET_SIZE_MAX)

struct call {
    unsigned set;
    uint32_t rank;
};

/* Calls every application of CALLING by R7. Returns how many there were. */
static uint32_t call_all(const struct kz_calling *calling, struct call out_calls[static QUEUE_MAX])
{
    uint32_t called[KZ_WAITING_SETS] = {0};
    uint32_t cycle = calling->cycle;
    uint32_t count = 0;

    for (unsigned step = 0; step < KZ_WAITING_SETS;) {
        unsigned set = kz_calling_set_at(cycle, calling->first_priority, step++);
        if (called[set] == calling->waiting[set]) continue;
        out_calls[count++] = (struct call){set, called[set]++};
        if (kz_calling_rival(set) != KZ_WAITING_SETS)
            cycle = kz_calling_next_cycle(cycle, calling->first_priority, calling->general, set);
        step = 0;
    }
    assert_memory_equal(called, calling->waiting, sizeof called);
    return count;
}

/* Advances to the next combination of the sets' sizes. Returns false after the last one. */
static bool next_sizes(struct kz_calling *calling)
{
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++) {
        if (calling->waiting[set]++ < SET_SIZE_MAX) return true;
        calling->waiting[set] = 0;
    }
    return false;
}

/* Advances to the next cycle position or ratio. Returns false after the last one. */
static bool next_turns(struct kz_calling *calling)
{
    if (++calling->cycle < calling->first_priority + calling->general) return true;
    calling->cycle = 0;
    if (calling->general++ < TURNS_MAX) return true;
    calling->general = 1;
    if (calling->first_priority++ < TURNS_MAX) return true;
    calling->first_priority = 1;
    return false;
}

static void a_position_is_the_rank_in_the_calling_order(void **state)
{
    struct kz_calling calling = {.first_priority = 1, .general = 1};
    struct call calls[QUEUE_MAX];
    (void)state;

    do {
        uint32_t count = call_all(&calling, calls);
        for (uint32_t i = 0; i < count; i++)
            assert_int_equal(kz_calling_position(&calling, calls[i].set, calls[i].rank), i + 1);
    } while (next_turns(&calling) || next_sizes(&calling));
}

/* Fills the only queue of TOWN with applications in the sets' sizes. */
static void fill(struct town *town, const struct kz_calling *calling,
                 uint64_t out_numbers[static KZ_WAITING_SETS][SET_SIZE_MAX])
{
    for (uint32_t rank = 0; rank < SET_SIZE_MAX; rank++) {
        for (unsigned set = 0; set < KZ_WAITING_SETS; set++) {
            if (rank >= calling->waiting[set]) continue;
            uint64_t number = town_application(town, set == KZ_OWED ? KZ_GENERAL : (uint8_t)set);
            if (set == KZ_OWED)
                kz_application_owe(town->machine, kz_slot_map_find(town->machine, number));
            out_numbers[set][rank] = number;
        }
    }
}

/* Entries would need a history for each cycle position, so this sets it in the state. */
static void set_turns(struct kz_machine *machine, const struct kz_calling *calling)
{
    struct kz_policy_fields *policy = &kz_territory_at(machine, 0)->policy;
    policy->first_priority = (int32_t)calling->first_priority;
    policy->general = (int32_t)calling->general;
    kz_queue_at(machine, 0)->cycle = calling->cycle;
}

static void a_queue_is_listed_in_the_calling_order_from_every_position(void **state)
{
    const struct kz_queue_id id = {.territory = 1, .birth_year = 2021, .kind = KZ_ORDINARY};
    struct kz_calling calling = {.first_priority = 1, .general = 1};
    uint64_t numbers[KZ_WAITING_SETS][SET_SIZE_MAX];
    uint64_t listed[QUEUE_MAX];
    struct call calls[QUEUE_MAX];
    (void)state;

    while (next_sizes(&calling)) {
        struct town town = town_create();
        fill(&town, &calling, numbers);
        do {
            set_turns(town.machine, &calling);
            uint32_t count = call_all(&calling, calls);
            for (uint32_t skipped = 0; skipped <= count; skipped++) {
                assert_int_equal(
                    kz_machine_queue_order(town.machine, id, skipped + 1, listed, QUEUE_MAX),
                    count - skipped);
                for (uint32_t i = skipped; i < count; i++)
                    assert_int_equal(listed[i - skipped], numbers[calls[i].set][calls[i].rank]);
            }
        } while (next_turns(&calling));
        town_destroy(&town);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_position_is_the_rank_in_the_calling_order),
        cmocka_unit_test(a_queue_is_listed_in_the_calling_order_from_every_position),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
