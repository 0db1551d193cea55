/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what a family is told about a kindergarten's language sections. */
#include "tests/client/notifier/dispatcher_fixture.h"

#include "client/services/notifier/content/templates.h"

/* Makes KINDERGARTEN a section of kindergarten 1. MORE is further members of its details. */
static void make_section(uint32_t kindergarten, const char *language, const char *more)
{
    struct kz_entry entry = town_entry(KZ_DETAILS);
    char content[1024];
    int size = snprintf(content, sizeof content,
                        "{\"section\":{\"parent\":1,\"language\":\"%s\"}%s}", language, more);

    entry.details = (struct kz_details_fields){1, kindergarten, {content, (uint32_t)size}};
    apply(entry);
}

static void wish_for(uint32_t first, uint32_t second)
{
    struct kz_entry entry = town_entry(KZ_WISH);

    entry.wish = (struct kz_wish_fields){family, {first, second}};
    apply(entry);
    (void)check();
}

static void news_of_a_section_is_sent_once(void **state)
{
    (void)state;
    wish_for(1, 0);
    make_section(1, "kk", "");
    assert_non_null(strstr(check(), "only these groups: Garden (Kazakh groups)."));
    assert_string_equal(check(), "");
}

static void news_of_a_section_is_dropped_if_the_list_is_sent_again_at_night(void **state)
{
    (void)state;
    wish_for(1, 0);
    pass_time(0, 23);
    make_section(1, "kk", "");
    assert_string_equal(check(), "");
    wish_for(1, 0);
    pass_time(1, 7);
    apply_to_family(KZ_REST);
    assert_non_null(strstr(wait_for_mail(), "on a break"));
    assert_null(strstr(accepted, "Kazakh"));
}

static void the_language_survives_the_longest_names(void **state)
{
    struct kz_entry rename = town_entry(KZ_KINDERGARTEN);
    char name[KZ_NAME_SIZE_MAX];
    char more[512];
    (void)state;
    memset(name, 'N', sizeof name);
    rename.kindergarten = (struct kz_kindergarten_fields){1, 1, {name, sizeof name}, true};
    apply(rename);
    wish_for(1, 2);
    (void)snprintf(more, sizeof more,
                   ",\"language_names\":[{\"language\":\"sah\",\"name\":\"%0300d\"}]", 0);
    make_section(1, "az", more);
    make_section(2, "sah", "");
    assert_non_null(strstr(check(), "NN (Azerbaijani groups), NN"));
    assert_non_null(strstr(accepted, "NN (sah groups). If that suits you"));
}

/* Checks that the Russian text message of NOTIFICATION is SENTENCE and the link. */
static void assert_sms(enum kz_notification notification, const char *sentence)
{
    static struct kz_notification_text text;
    const struct kz_subscription to = {.language = 1, .channel = KZ_CHANNEL_PROGRAM};
    const struct kz_view view = {.machine = town.machine, .now = town.time, .changes = &changes};
    struct kz_catalogue *catalogue = kz_catalogue_open("ru");
    struct kz_situation situation;
    char expected[256];

    assert_true(kz_situation_read(&view, family, &situation));
    kz_notification_text_write(&to, notification, &situation, details, catalogue, "https://a.kz",
                               &text);
    kz_catalogue_close(catalogue);
    (void)snprintf(expected, sizeof expected, "%s https://a.kz/n/4", sentence);
    assert_string_equal(text.short_text, expected);
}

static void a_text_message_about_a_section_says_what_to_check(void **state)
{
    (void)state;
    wish_for(1, 0);
    make_section(1, "ru", "");
    assert_sms(KZ_NOTIFICATION_WISH_LANGUAGE, "Проверьте язык в списке детсадов:");
    call(0);
    assert_int_equal(town_claim(&town, family, 1), KZ_RESULT_OK);
    assert_sms(KZ_NOTIFICATION_PLACE_LANGUAGE, "Проверьте язык группы ребёнка:");
}

static void each_text_message_about_a_closed_section_has_its_own_news(void **state)
{
    struct kz_entry closure = town_entry(KZ_KINDERGARTEN);
    (void)state;
    make_section(1, "ru", "");
    call(0);
    assert_int_equal(town_claim(&town, family, 1), KZ_RESULT_OK);
    closure.kindergarten = (struct kz_kindergarten_fields){1, 1, {"Garden", 6}, false};
    apply(closure);
    assert_sms(KZ_NOTIFICATION_PLACE_CLOSED, "Группа закрыта. Спросите в отделе:");
    assert_sms(KZ_NOTIFICATION_DEADLINE, "Новый последний день: 01.12");
    assert_sms(KZ_NOTIFICATION_LAST_DAY, "Группа закрыта. В отдел до 01.12");
    assert_sms(KZ_NOTIFICATION_WISH_CLOSED, "Группа закрыта. Измените список:");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(news_of_a_section_is_sent_once),
        TEST(news_of_a_section_is_dropped_if_the_list_is_sent_again_at_night),
        TEST(the_language_survives_the_longest_names),
        TEST(a_text_message_about_a_section_says_what_to_check),
        TEST(each_text_message_about_a_closed_section_has_its_own_news),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
