/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the oldest unpublished place with a naive model, after each entry of the example
 * ledgers. They have halts, retractions, declines, lapses, renewals, transfers and closures. */
#include "tests/statemachine/base/testing.h"

#include "client/common/json/json_lines.h"
#include "client/replay/history/unpublished_places.h"
#include "client/replay/history/wish_and_place_rows.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

#define WAITS_MAX 1000

/* The places of one kindergarten and queue that have been unpublished since TIME. */
struct wait {
    struct kz_places_view places;
    uint32_t territory;
    int64_t time;
};

struct model {
    struct wait waits[WAITS_MAX];
    uint32_t count;
};

static int64_t since(const struct model *model, const struct kz_places_view *places, int64_t now)
{
    for (uint32_t i = 0; i < model->count; i++) {
        const struct kz_places_view *known = &model->waits[i].places;
        if (known->kindergarten == places->kindergarten &&
            known->birth_year == places->birth_year && known->kind == places->kind)
            return model->waits[i].time;
    }
    return now;
}

static void observe(struct model *model, const struct kz_machine *machine)
{
    struct model next = {};
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_places_view places;

    for (uint32_t i = 1; kz_machine_territory_at(machine, i, &territory, &policy); i++) {
        uint64_t cursor = 0;
        while (kz_machine_next_places(machine, territory.territory, &cursor, &places)) {
            if (!places.reported) continue;
            assert_true(next.count < WAITS_MAX);
            next.waits[next.count++] = (struct wait){
                places, territory.territory, since(model, &places, kz_machine_time(machine))};
        }
    }
    *model = next;
}

static void compare(const struct model *model, struct kz_unpublished_place oldest)
{
    bool is_found = false;

    assert_int_equal(oldest.territory != 0, model->count > 0);
    for (uint32_t i = 0; i < model->count; i++) {
        assert_true(oldest.time <= model->waits[i].time);
        is_found |=
            oldest.time == model->waits[i].time && oldest.territory == model->waits[i].territory;
    }
    assert_int_equal(is_found, model->count > 0);
}

static void replay(const char *path)
{
    static struct kz_line line;
    static char text[KZ_LINE_INPUT_SIZE_MAX];
    struct model model = {};
    struct kz_change_index changes = {.file = -1};
    struct kz_steps rows = {};
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, 1);
    FILE *file = fopen(path, "re");

    assert_non_null(file);
    for (uint64_t index = 1; fgets(text, sizeof text, file) != NULL; index++) {
        struct kz_outcome outcome;
        uint32_t step_count;
        assert_int_equal(kz_line_parse(text, strlen(text), KZ_LINE_LEDGER, &line, NULL), KZ_OK);
        assert_int_equal(kz_machine_apply(machine, index, &line.entry, &outcome), KZ_OK);
        assert_true(kz_index_rows_read(&rows, machine, &line.entry, &step_count));
        assert_int_equal(kz_change_index_add(&changes, rows.items, rows.count, NULL), KZ_OK);
        observe(&model, machine);
        compare(&model, kz_unpublished_places_oldest(&changes, machine));
    }
    (void)fclose(file);
    kz_machine_destroy(machine);
    kz_steps_finish(&rows);
    kz_change_index_close(&changes);
}

static void the_oldest_unpublished_place_is_that_of_a_naive_model(void **state)
{
    glob_t ledgers;
    (void)state;

    assert_int_equal(glob(EXAMPLES_PATH "/*/ledger-*.jsonl", 0, NULL, &ledgers), 0);
    for (size_t i = 0; i < ledgers.gl_pathc; i++)
        replay(ledgers.gl_pathv[i]);
    globfree(&ledgers);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_oldest_unpublished_place_is_that_of_a_naive_model),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
