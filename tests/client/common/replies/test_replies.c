/* SPDX-License-Identifier: Apache-2.0 */
/* An answer fits into the room that was told for it: a node that finds too little ends. */
#include "client/common/protocol/result_fields.h"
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

#define LISTED (2 * KZ_PAGE_MAX + 3)

/* Checks that the answer to QUERY has the applications of ALL that it requests, and that it takes
 * all the memory that was reserved for it. */
static void expect_applications(const struct town *town, struct kz_query query, const uint64_t *all)
{
    uint32_t left = query.first <= LISTED ? LISTED - query.first + 1 : 0;
    uint32_t count = left < query.count ? left : query.count;
    union kz_item_view view;
    size_t size = 0;

    assert_true(kz_query_answers_find(town->machine, &query, &size));
    uint8_t *content = malloc(size);
    struct kz_writer writer = kz_writer_init(content, size);
    kz_query_answers_write(town->machine, &query, NULL, &writer);
    assert_false(writer.failed);

    struct kz_reader reader = kz_reader_init(content, size);
    if (query.what == KZ_QUERY_QUEUE)
        kz_item_read(&reader, KZ_ITEM_QUEUE, &view);
    else
        assert_int_equal(kz_read_u32(&reader), count < left ? query.first + count : 0);
    assert_int_equal(kz_read_u32(&reader), count);
    for (uint32_t i = 0; i < count; i++) {
        if (query.what == KZ_QUERY_CHILDREN) (void)kz_read_u16(&reader); /* The item's size. */
        assert_int_equal(kz_read_u64(&reader), all[query.first - 1 + i]);
    }
    assert_true(kz_reader_done(&reader));
    free(content);
}

static void expect_pages(const struct town *town, struct kz_query query, const uint64_t *all)
{
    static const uint32_t firsts[] = {1, 4, LISTED, LISTED + 1, UINT32_MAX};
    static const uint32_t counts[] = {1, KZ_PAGE_MAX + 1, LISTED - 1, LISTED, KZ_LISTED_MAX};

    for (size_t i = 0; i < sizeof firsts / sizeof firsts[0]; i++) {
        for (size_t j = 0; j < sizeof counts / sizeof counts[0]; j++) {
            query.first = firsts[i];
            query.count = counts[j];
            expect_applications(town, query, all);
        }
    }
}

static void long_lists_of_applications_reserve_only_their_size(void **state)
{
    (void)state;
    static uint64_t all[LISTED];
    struct town town = town_create();

    assert_int_equal(
        town_apply(&town, (struct kz_entry){KZ_VERSION_ENTRY, .version = {kz_rules_known()}}),
        KZ_RESULT_OK);
    for (uint32_t i = 0; i < LISTED; i++)
        all[i] = town_application(&town, KZ_GENERAL);
    expect_pages(
        &town, (struct kz_query){.what = KZ_QUERY_QUEUE, .territory = 1, .birth_year = 2021}, all);
    for (uint32_t i = 0; i < LISTED; i++) {
        struct kz_entry entry = town_entry(KZ_ATTEND);
        entry.attend = (struct kz_attend_fields){all[i], 1, {1}};
        assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    }
    expect_pages(&town, (struct kz_query){.what = KZ_QUERY_CHILDREN, .kindergarten = 1}, all);
    town_destroy(&town);
}

static void the_longest_list_of_applications_fits_into_a_frame(void **state)
{
    (void)state;
    size_t head_size = KZ_FRAME_HEADER_SIZE + 24 + kz_item_size_max(KZ_ITEM_QUEUE) + 4;
    assert_true(head_size + KZ_LISTED_MAX * kz_item_size_max(KZ_ITEM_CHILD) <=
                KZ_NODE_FRAME_SIZE_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(places_of_all_kinds_fit),
        cmocka_unit_test(long_lists_of_applications_reserve_only_their_size),
        cmocka_unit_test(the_longest_list_of_applications_fits_into_a_frame),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
