/* SPDX-License-Identifier: Apache-2.0 */
/* An answer fits into the room that was told for it: a node that finds too little ends. */
#include "client/common/replies/query_answers.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define GARDENS 2

static void report_everywhere(struct town *town)
{
    for (uint32_t kindergarten = 1; kindergarten <= GARDENS; kindergarten++)
        town_vacancy(town, kindergarten, 1);
}

/* Each kindergarten has places of four days: open ones, those of two lists, and reported ones. */
static void make_places_of_all_kinds(struct town *town)
{
    for (int day = 0; day < 3; day++) {
        if (day == 1) (void)town_application(town, KZ_GENERAL);
        report_everywhere(town);
        town_set_hour(town, day, 18);
        (void)town_do_what_is_due(town);
        if (day == 2) break;
        town_set_hour(town, day + 1, 7);
        (void)town_do_what_is_due(town);
    }
    report_everywhere(town);
}

static void places_of_all_kinds_fit(void **state)
{
    (void)state;
    struct town town = town_create();
    const struct kz_query query = {.what = KZ_QUERY_PLACES, .territory = 1};
    uint8_t *content;
    size_t size = 0;

    make_places_of_all_kinds(&town);
    assert_true(kz_query_answers_find(town.machine, &query, &size));
    content = malloc(size);
    struct kz_writer writer = kz_writer_init(content, size);
    kz_query_answers_write(town.machine, &query, NULL, &writer);
    assert_false(writer.failed);
    assert_true(kz_get_u32(content) > kz_machine_listing_cost(town.machine, 1));
    free(content);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(places_of_all_kinds_fit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
