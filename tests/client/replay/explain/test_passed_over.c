/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the index of a queue's grants with the scan for one application, on random histories. */
#include "client/replay/explain/passed_over.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define APPLICATION_COUNT 16
#define STEP_COUNT        120
#define SEED_COUNT        100

struct random_queue {
    uint64_t random;
    bool has_calls;
    struct kz_application_view applications[APPLICATION_COUNT];
    struct kz_step steps[STEP_COUNT];
};

static uint8_t draw(struct random_queue *queue, unsigned count)
{
    queue->random = queue->random * 6364136223846793005U + 1442695040888963407U;
    return (uint8_t)((queue->random >> 33) % count);
}

/* Changes APPLICATION at random, and returns the type of an entry that has this effect. */
static uint8_t change(struct random_queue *queue, struct kz_application_view *application)
{
    if (application->state == KZ_CALLED && draw(queue, 2) == 0) {
        application->state = KZ_REFERRED;
        return KZ_CLAIM;
    }
    if (application->state != KZ_WAITING) {
        application->state = KZ_WAITING;
        application->applied_at = draw(queue, 8);
        application->owed = draw(queue, 6) == 0;
        return KZ_MORNING;
    }
    switch (draw(queue, 5)) {
    case 0: application->wishes[0] = draw(queue, 4); return KZ_WISH;
    case 1: return KZ_TWIN;
    case 2: application->category = draw(queue, KZ_CATEGORY_END); return KZ_RECLASSIFY;
    default:
        application->state = queue->has_calls && draw(queue, 2) == 0 ? KZ_CALLED : KZ_REFERRED;
        return KZ_GRANT;
    }
}

static struct kz_queue_history add_step(struct random_queue *queue, uint32_t row)
{
    struct kz_application_view *application = &queue->applications[draw(queue, APPLICATION_COUNT)];
    struct kz_step *step = &queue->steps[row];

    *step = (struct kz_step){
        .time = row / 2,
        .index = row + 1,
        .application = (uint32_t)application->number,
        .state_before = application->state,
        .set_before = application->owed ? KZ_OWED : application->category,
        .cycle = draw(queue, 3),
        .first_priority = 1,
        .detail = 1,
    };
    step->type = change(queue, application);
    step->state_after = application->state;
    step->applied_at = application->applied_at;
    return (struct kz_queue_history){.steps = queue->steps, .count = row + 1};
}

/* Compares the answers after every step. Returns the number of positive ones. */
static unsigned compare(uint64_t seed, bool keeps_index)
{
    struct random_queue queue = {.random = seed, .has_calls = !keeps_index};
    struct kz_passed_over_index *index = NULL;
    struct kz_passed_over details;
    int64_t window = draw(&queue, 20);
    unsigned found = 0;

    for (unsigned i = 0; i < APPLICATION_COUNT; i++)
        queue.applications[i] =
            (struct kz_application_view){.number = i + 1, .state = KZ_RESTING, .wishes = {1}};
    for (uint32_t row = 0; row < STEP_COUNT; row++) {
        const struct kz_queue_history history = add_step(&queue, row);
        if (index == NULL || !keeps_index) {
            kz_passed_over_index_destroy(index);
            index = kz_passed_over_index_create(history, window);
        }
        for (unsigned i = 0; i < APPLICATION_COUNT; i++) {
            const struct kz_application_view *application = &queue.applications[i];
            int64_t since = window + draw(&queue, 30);
            bool expected = kz_passed_over_find(history, application, since, &details);
            assert_int_equal(kz_passed_over_index_has(index, history, application, since),
                             expected);
            found += expected;
        }
    }
    kz_passed_over_index_destroy(index);
    return found;
}

static void a_new_index_agrees_with_the_scan(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++)
        assert_true(compare(seed, false) > 0);
}

static void an_index_follows_a_growing_history(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEED_COUNT; seed++)
        assert_true(compare(seed, true) > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_index_agrees_with_the_scan),
        cmocka_unit_test(an_index_follows_a_growing_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
