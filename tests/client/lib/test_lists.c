/* SPDX-License-Identifier: Apache-2.0 */
/* Lists that are read page by page. */
#include "tests/client/lib/asking.h"

static struct kezek_territory territories[2];
static struct kezek_kindergarten kindergartens[2];
static struct kezek_actor actors[2];

/* Keeps the items, which stand in the library's memory. */
static void keep_items(void *data, const struct kezek_answer *answer)
{
    keep(NULL, answer);
    for (uint32_t i = 0; got.has_content && i < answer->count && i < 2; i++) {
        if (data == territories) territories[i] = answer->territories[i];
        if (data == kindergartens) kindergartens[i] = answer->kindergartens[i];
        if (data == actors) actors[i] = answer->actors[i];
    }
}

/* Asks for COUNT things from FIRST on. */
static uint64_t ask_for(enum kezek_question_what what, uint32_t count, void *items)
{
    struct kz_frame frame;
    struct kz_query query;
    const struct kezek_question question = {
        sizeof question, .what = what,   .territory = what == KEZEK_ASK_KINDERGARTENS ? 3 : 0,
        .first = 5,      .count = count,
    };
    memset(&got, 0, sizeof got);
    scripted_init(&script, A "," B);
    scripted_begin(&script, A);
    assert_int_equal(kezek_client_ask(script.client, &question, keep_items, items, NULL), KEZEK_OK);
    frame = scripted_expect(&script, KZ_MESSAGE_QUERY);
    assert_int_equal(kz_query_decode(&frame, &query), KZ_OK);
    assert_int_equal(query.what, (int)what);
    assert_int_equal(query.territory, question.territory);
    assert_int_equal(query.first, 5);
    assert_int_equal(query.count, count);
    return frame.tag;
}

static struct kz_writer *begin_page(uint8_t what, uint32_t next, uint32_t count)
{
    struct kz_writer *writer = begin_reply(what);
    kz_write_u32(writer, next);
    kz_write_u32(writer, count);
    return writer;
}

static void a_page_of_territories_says_where_the_next_begins(void **state)
{
    (void)state;
    uint64_t tag = ask_for(KEZEK_ASK_TERRITORIES, 2, territories);
    struct kz_writer *writer = begin_page(KZ_QUERY_TERRITORIES, 7, 2);
    struct kz_territory_view view = {
        {1, {"Astana", 6}, 300},
        {1, 1080, 420, 1, 3, 4, KZ_CALENDAR_DAYS, 5, 6, 7, true, 0, 0, 0, 0},
        8,
        9};
    say_item(KZ_ITEM_TERRITORY, writer, &view);
    view.territory = (struct kz_territory_fields){2, {"Oral", 4}, 300};
    say_item(KZ_ITEM_TERRITORY, writer, &view);
    say_reply(tag);
    assert_int_equal(got.answer.next, 7);
    expect_content(2);
    assert_int_equal(territories[0].territory, 1);
    assert_string_equal(territories[0].name, "Astana");
    assert_string_equal(territories[0].access_unit, "calendar");
    assert_int_equal(territories[0].revision, 8);
    assert_int_equal(territories[0].policy_revision, 9);
    assert_int_equal(territories[1].territory, 2);
    assert_string_equal(territories[1].name, "Oral");
}

static void kindergartens_and_actors_are_told(void **state)
{
    (void)state;
    uint64_t tag = ask_for(KEZEK_ASK_KINDERGARTENS, KZ_PAGE_MAX, kindergartens);
    const struct kz_kindergarten_view kindergarten = {{7, 3, {"Балапан", 14}, true}, 8};
    say_item(KZ_ITEM_KINDERGARTEN, begin_page(KZ_QUERY_KINDERGARTENS, 0, 1), &kindergarten);
    say_reply(tag);
    assert_int_equal(got.answer.next, 0);
    expect_content(1);
    assert_int_equal(kindergartens[0].kindergarten, 7);
    assert_int_equal(kindergartens[0].territory, 3);
    assert_string_equal(kindergartens[0].name, "Балапан");
    assert_true(kindergartens[0].open);

    tag = ask_for(KEZEK_ASK_ACTORS, 1, actors);
    const struct kz_actor_fields actor = {9, KZ_CLERK, 3, 0, {1, 2, 3}};
    say_item(KZ_ITEM_ACTOR, begin_page(KZ_QUERY_ACTORS, 6, 1), &actor);
    say_reply(tag);
    assert_int_equal(got.answer.next, 6);
    expect_content(1);
    assert_int_equal(actors[0].number, 9);
    assert_string_equal(actors[0].role, "clerk");
    assert_int_equal(actors[0].territory, 3);
    assert_int_equal(actors[0].key_hash[2], 3);
}

static void more_than_was_asked_for_is_malformed(void **state)
{
    (void)state;
    uint64_t tag = ask_for(KEZEK_ASK_ACTORS, 1, actors);
    struct kz_writer *writer = begin_page(KZ_QUERY_ACTORS, 0, 2);
    for (uint32_t number = 1; number <= 2; number++)
        say_item(KZ_ITEM_ACTOR, writer, &(struct kz_actor_fields){.number = number});
    say_reply(tag);
    assert_int_equal(got.answer.code, KEZEK_PROTOCOL);
    scripted_expect_close(&script);
    scripted_finish(&script);
}

static void a_page_has_a_beginning_and_a_bound(void **state)
{
    (void)state;
    const struct kezek_question questions[] = {
        {sizeof questions[0], .what = KEZEK_ASK_TERRITORIES, .first = 0, .count = 1},
        {sizeof questions[0], .what = KEZEK_ASK_TERRITORIES, .first = 1, .count = 0},
        {sizeof questions[0], .what = KEZEK_ASK_TERRITORIES, .first = 1, .count = KZ_PAGE_MAX + 1},
    };
    scripted_init(&script, A);
    for (size_t i = 0; i < sizeof questions / sizeof questions[0]; i++) {
        assert_int_equal(kezek_client_ask(script.client, &questions[i], keep, NULL, NULL),
                         KEZEK_USAGE);
    }
    scripted_finish(&script);
}

static void only_the_page_that_ends_a_truncated_list_fails(void **state)
{
    (void)state;
    const uint32_t count = 47660; /* As many places as fit into a frame. */

    for (uint32_t first = count - 2; first < count; first++) {
        uint64_t tag = 0;
        const struct kezek_question question = {
            .what = KEZEK_ASK_PLACES, .first = first, .count = 2};
        begin_with(question, keep, sizeof got.content.places[0], &tag);
        struct kz_writer *writer = begin_reply(KZ_QUERY_PLACES);
        kz_write_u32(writer, count);
        for (uint32_t i = 0; i < count; i++)
            say_item(KZ_ITEM_PLACES, writer, &(struct kz_places_view){.kindergarten = 1});
        say_reply(tag);
        assert_int_equal(got.answer.code, first == count - 2 ? KEZEK_OK : KEZEK_PROTOCOL);
        assert_int_equal(got.answer.next, first == count - 2 ? count : 0);
        scripted_finish(&script);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_page_of_territories_says_where_the_next_begins),
        cmocka_unit_test(kindergartens_and_actors_are_told),
        cmocka_unit_test(more_than_was_asked_for_is_malformed),
        cmocka_unit_test(only_the_page_that_ends_a_truncated_list_fails),
        cmocka_unit_test(a_page_has_a_beginning_and_a_bound),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
