/* SPDX-License-Identifier: Apache-2.0 */
/* A family in a small town, and what it is told: each news once, none that is old, and nothing when
 * it does not want to be told any more. */
#include "tests/statemachine/base/testing.h"

#include "client/gateway/notify/dispatcher.h"
#include "tests/statemachine/rules/town.h"

#include <stdlib.h>
#include <unistd.h>

static char directory[64];
static uv_loop_t loop;
static struct town town;
static struct kz_subscription_store *book;
static struct kz_dispatcher *teller;
static struct kz_subscription *address;
static uint64_t family;
static char told[4096]; /* the letters, one after the other */
static enum kz_delivery_result answered;
static bool is_behind;

static const struct kz_machine *look(void *context, int64_t *out_now)
{
    (void)context;
    *out_now = town.time;
    return is_behind ? NULL : town.machine;
}

static void take_letter(void *context, const struct kz_notification_text *letter,
                        kz_delivery_callback sent, void *data)
{
    (void)context;
    if (answered == KZ_DELIVERY_ACCEPTED)
        (void)strncat(told, letter->long_text, sizeof told - strlen(told) - 1);
    sent(data, &(struct kz_delivery){.result = answered});
}

static int begin(void **state)
{
    struct kz_error error;
    const struct kz_dispatcher_options options = {
        .loop = &loop,
        .senders = {[KZ_CHANNEL_MAIL] = {.send = take_letter, .in_flight_max = 4}},
        .portal = "https://kezek.example.kz",
        .current_state = look,
    };
    struct kz_dispatcher_options own = options;
    (void)state;
    (void)snprintf(directory, sizeof directory, "/tmp/kezek-teller-XXXXXX");
    if (mkdtemp(directory) == NULL || kz_subscription_store_open(directory, &book, &error) != KZ_OK)
        return -1;
    own.store = book;
    town = town_create();
    family = town_application(&town, KZ_GENERAL);
    (void)uv_loop_init(&loop);
    teller = kz_dispatcher_create(&own);
    answered = KZ_DELIVERY_ACCEPTED;
    is_behind = false;
    told[0] = '\0';

    address = kz_subscription_store_add(book, family);
    address->channel = KZ_CHANNEL_MAIL;
    address->language = 2;
    address->is_confirmed = true;
    address->address = strdup("ana@example.kz");
    (void)kz_machine_secret(town.machine, family, address->code_hash);
    return 0;
}

static int end(void **state)
{
    char path[96];
    (void)state;
    kz_dispatcher_close(teller);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    kz_subscription_store_close(book);
    town_destroy(&town);
    (void)snprintf(path, sizeof path, "%s/lock", directory);
    (void)unlink(path);
    (void)snprintf(path, sizeof path, "%s/addresses", directory);
    (void)unlink(path);
    return rmdir(directory) | uv_loop_close(&loop);
}

/* Lets the teller notice that the family's application changed now. Returns: what it told. */
static const char *notice(void)
{
    told[0] = '\0';
    kz_dispatcher_application_changed(teller, family, town.time);
    for (int i = 0; i < 5; i++)
        (void)uv_run(&loop, UV_RUN_NOWAIT);
    return told;
}

/* The same for all addresses, as each evening. */
static const char *look_at_all(void)
{
    told[0] = '\0';
    kz_dispatcher_check_all(teller);
    for (int i = 0; i < 5; i++)
        (void)uv_run(&loop, UV_RUN_NOWAIT);
    return told;
}

/* A place is published on the evening of DAYS after Monday, and the next morning calls. */
static void call(int days)
{
    town_vacancy(&town, 1, 1);
    town_set_hour(&town, days, 18);
    (void)town_do_what_is_due(&town);
    town_set_hour(&town, days + 1, 7);
    (void)town_do_what_is_due(&town);
}

static void news_are_told_once(void **state)
{
    (void)state;
    assert_string_equal(notice(), "");
    call(0);
    assert_string_equal(
        notice(),
        "There is news in the queue to kindergartens.\n\n"
        "The family asked for this message on the page of its number. It can be switched off there "
        "at any time. The page tells more, with the family's code:\n"
        "https://kezek.example.kz/en/n/4\n\n"
        "Your turn! Choose a kindergarten. Last day: 26\u00a0November\u00a02026.\n");
    assert_string_equal(notice(), "");
    assert_int_equal(town_claim(&town, family, 1), KZ_RESULT_OK);
    assert_non_null(strstr(notice(), "Bring the documents. Last day: 1\u00a0December\u00a02026."));
    assert_null(strstr(told, "Garden"));
    assert_string_equal(notice(), "");
    assert_int_equal(address->notification, KZ_NOTIFICATION_PLACE);
    assert_int_equal(address->sent_at, town.time);
}

/* Version 4 of the rules: the turn and the place come with one entry. */
static void a_wish_that_comes_true_is_told_as_a_place(void **state)
{
    struct kz_territory_fields territory;
    struct kz_entry entry = town_entry(KZ_VERSION_ENTRY);
    (void)state;
    entry.version.rules = 4;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    entry = town_entry(KZ_POLICY);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &entry.policy));
    entry.policy.by_wishes = KZ_SETTING_ON;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    entry = town_entry(KZ_WISH);
    entry.wish = (struct kz_wish_fields){family, {1}};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_string_equal(notice(), "");
    call(0);
    assert_non_null(strstr(notice(), "You have a referral."));
    assert_int_equal(address->notification, KZ_NOTIFICATION_PLACE);
    assert_string_equal(notice(), "");

    entry = town_entry(KZ_REVOKE);
    entry.application_only.application = family;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_non_null(strstr(notice(), "You are called first."));
}

static void the_last_day_is_told_the_evening_before(void **state)
{
    (void)state;
    call(0);
    (void)notice();
    town_set_hour(&town, 2, 17);
    assert_string_equal(look_at_all(), "");
    town_set_hour(&town, 2, 18);
    assert_non_null(strstr(look_at_all(), "The last day is near. Your turn!"));
    assert_string_equal(look_at_all(), "");
}

static void a_place_that_was_taken_back_is_told(void **state)
{
    struct kz_entry entry = town_entry(KZ_RETRACT);
    (void)state;
    call(0);
    (void)notice();
    entry.places = (struct kz_places_fields){1, 2021, KZ_ORDINARY, 1};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_non_null(strstr(notice(), "You are called first."));
    assert_string_equal(notice(), "");
    call(1);
    assert_non_null(strstr(notice(), "Your turn!"));
}

static void what_is_older_than_a_day_is_not_told(void **state)
{
    (void)state;
    call(0);
    kz_dispatcher_application_changed(teller, family, town.time - DAY - 1);
    for (int i = 0; i < 5; i++)
        (void)uv_run(&loop, UV_RUN_NOWAIT);
    assert_string_equal(told, "");
    assert_string_equal(notice(), "");
}

static void after_a_year_it_is_asked_once(void **state)
{
    (void)state;
    town_set_hour(&town, 364, 18);
    assert_string_equal(look_at_all(), "");
    town_set_hour(&town, 365, 18);
    assert_non_null(strstr(look_at_all(), "Your number: 1. Are you still waiting?"));
    assert_string_equal(look_at_all(), "");
}

static void nothing_is_told_while_the_copy_is_behind(void **state)
{
    (void)state;
    call(0);
    is_behind = true;
    assert_string_equal(notice(), "");
    is_behind = false;
    while (told[0] == '\0')
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_non_null(strstr(told, "Your turn!"));
}

static void it_is_tried_again(void **state)
{
    (void)state;
    call(0);
    answered = KZ_DELIVERY_RETRY;
    assert_string_equal(notice(), "");
    assert_int_equal(address->outcome, KZ_OUTCOME_TRYING);
    answered = KZ_DELIVERY_ACCEPTED;
    while (told[0] == '\0')
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(address->outcome, KZ_OUTCOME_SENT);
}

static void with_a_new_code_or_at_the_end_it_is_erased(void **state)
{
    struct kz_subscription *found[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    struct kz_entry entry = town_entry(KZ_WITHDRAW);
    (void)state;
    entry.application_only.application = family;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_string_equal(notice(), "");
    assert_int_equal(kz_subscription_store_list(book, family, found), 0);

    family = town_application(&town, KZ_GENERAL);
    address = kz_subscription_store_add(book, family);
    address->channel = KZ_CHANNEL_MAIL;
    address->code_hash[0] = 1; /* another code than the application has */
    assert_string_equal(notice(), "");
    assert_int_equal(kz_subscription_store_list(book, family, found), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(news_are_told_once, begin, end),
        cmocka_unit_test_setup_teardown(a_wish_that_comes_true_is_told_as_a_place, begin, end),
        cmocka_unit_test_setup_teardown(the_last_day_is_told_the_evening_before, begin, end),
        cmocka_unit_test_setup_teardown(a_place_that_was_taken_back_is_told, begin, end),
        cmocka_unit_test_setup_teardown(what_is_older_than_a_day_is_not_told, begin, end),
        cmocka_unit_test_setup_teardown(after_a_year_it_is_asked_once, begin, end),
        cmocka_unit_test_setup_teardown(nothing_is_told_while_the_copy_is_behind, begin, end),
        cmocka_unit_test_setup_teardown(it_is_tried_again, begin, end),
        cmocka_unit_test_setup_teardown(with_a_new_code_or_at_the_end_it_is_erased, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
