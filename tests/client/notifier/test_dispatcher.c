/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when the dispatcher sends, retries and erases, also after a restore. */
#include "tests/client/notifier/dispatcher_fixture.h"

static struct kz_channel_metrics metrics(void)
{
    return kz_dispatcher_metrics(dispatcher).channels[KZ_CHANNEL_MAIL];
}

static void an_event_that_recurs_during_its_delivery_is_sent_again(void **state)
{
    (void)state;
    is_holding = true;
    apply_to_family(KZ_REST);
    (void)check();
    apply_to_family(KZ_READY);
    apply_to_family(KZ_REST);
    is_holding = false;
    held.sent(held.data, &answer);
    (void)run();
    assert_int_equal(attempts, 2);
}

static void nothing_is_sent_while_the_mirror_is_behind(void **state)
{
    (void)state;
    call(0);
    is_behind = true;
    assert_string_equal(check(), "");
    is_behind = false;
    assert_non_null(strstr(wait_for_mail(), "It is your turn"));
}

static void a_mirror_that_lacks_what_the_family_knows_ends_no_subscription(void **state)
{
    (void)state;
    address->notified.index++;
    address->code_hash[1] = 9; /* The family has a new code, and the mirror has not seen it yet. */
    assert_string_equal(check(), "");
    assert_int_equal(kz_subscription_store_count(store), 1);
}

static void at_night_only_a_fresh_confirmation_is_sent(void **state)
{
    (void)state;
    pass_time(0, 22);
    address->is_confirmed = false;
    address->requested_at = town.time;
    assert_non_null(strstr(check(), "#confirm="));
    address->is_confirmed = true;
    apply_to_family(KZ_REST);
    assert_string_equal(check(), "");
    assert_int_equal(metrics().backlog, 0);
    pass_time(1, 7);
    assert_non_null(strstr(wait_for_mail(), "on a break"));
}

static void a_clock_that_was_ahead_for_a_moment_delays_nothing(void **state)
{
    (void)state;
    apply_to_family(KZ_REST);
    town_set_hour(&town, 5, 23);
    assert_string_equal(check(), "");
    town_set_hour(&town, 0, 10);
    assert_non_null(strstr(wait_for_mail(), "on a break"));
}

static void a_refusal_is_retried_and_visible(void **state)
{
    (void)state;
    call(0);
    answer.result = KZ_DELIVERY_RETRY;
    assert_string_equal(check(), "");
    assert_int_equal(address->outcome, KZ_OUTCOME_TRYING);
    assert_int_equal(metrics().backlog, 1);
    assert_true(metrics().is_failing);
    pass_time(3, 12); /* Two days later, the turn is still open. */
    answer.result = KZ_DELIVERY_ACCEPTED;
    assert_non_null(strstr(wait_for_mail(), "It is your turn"));
    assert_int_equal(address->outcome, KZ_OUTCOME_SENT);
    assert_int_equal(metrics().backlog, 0);
    assert_false(metrics().is_failing);
    assert_true(metrics().refusal[0] == '\0');
}

static void a_refused_notification_is_dropped_when_it_is_no_longer_true(void **state)
{
    (void)state;
    answer.result = KZ_DELIVERY_RETRY;
    apply_to_family(KZ_REST);
    (void)check();
    apply_to_family(KZ_READY);
    answer.result = KZ_DELIVERY_ACCEPTED;
    while (metrics().backlog > 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_string_equal(accepted, "");
    assert_int_equal(address->outcome, KZ_OUTCOME_NONE);
}

static void an_unknown_recipient_stays_listed_as_not_delivered(void **state)
{
    (void)state;
    call(0);
    answer.result = KZ_DELIVERY_REJECTED;
    (void)check();
    (void)check();
    assert_int_equal(attempts, 1);
    assert_int_equal(address->outcome, KZ_OUTCOME_FAILED);
}

static void an_address_is_erased_after_its_final_notification(void **state)
{
    (void)state;
    kz_dispatcher_end(dispatcher, address);
    assert_non_null(strstr(check(), "were switched off"));
    assert_non_null(strstr(accepted, "This is the last notification"));
    assert_int_equal(kz_subscription_store_count(store), 0);
}

static void a_refused_final_notification_keeps_the_address_for_thirty_days(void **state)
{
    (void)state;
    answer.result = KZ_DELIVERY_RETRY;
    apply_to_family(KZ_WITHDRAW);
    (void)check();
    pass_time(29, 9);
    while (attempts < 2)
        (void)uv_run(&loop, UV_RUN_ONCE);
    pass_time(30, 9);
    while (kz_subscription_store_count(store) > 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(attempts, 2);
}

static void an_unconfirmed_address_gets_no_news_and_is_erased_after_a_week(void **state)
{
    (void)state;
    address->is_confirmed = false;
    address->requested_at = town.time;
    (void)check();
    call(0);
    pass_time(7, 8);
    assert_string_equal(check(), "");
    assert_int_equal(kz_subscription_store_count(store), 1);
    pass_time(7, 9);
    assert_string_equal(check(), "");
    assert_int_equal(kz_subscription_store_count(store), 0);
}

static void a_family_whose_application_a_restore_lost_is_notified(void **state)
{
    (void)state;
    address = kz_subscription_store_add(store, family + 1); /* That entry is not an application. */
    address->channel = KZ_CHANNEL_MAIL;
    address->language = 2;
    address->is_confirmed = true;
    address->address = strdup("b@example.kz");
    assert_non_null(strstr(check(), "is missing from the queue"));
}

static void a_rest_that_version_1_kept_silent_about_is_sent_after_the_upgrade(void **state)
{
    struct kz_situation situation;
    (void)state;
    apply_to_family(KZ_REST);
    pass_time(100, 9);
    address->notified = (struct kz_notified_state){.index = 0};
    assert_true(kz_situation_read(&(struct kz_view){.machine = town.machine, .now = town.time},
                                  family, &situation));
    kz_notified_upgrade(&address->notified, &situation, 0);
    assert_non_null(strstr(check(), "on a break"));
    assert_int_equal(attempts, 1);
}

static void a_family_whose_number_another_has_after_a_restore_is_not_told_its_news(void **state)
{
    (void)state;
    pass_time(1, 9);
    const struct kz_subscription lost = *address;
    family = town_application(&town, KZ_GENERAL);
    address = kz_subscription_store_add(store, family);
    *address = (struct kz_subscription){.number = address->number,
                                        .application = family,
                                        .code_hash = {1},
                                        .channel = KZ_CHANNEL_MAIL,
                                        .language = 2,
                                        .is_confirmed = true,
                                        .notified = lost.notified,
                                        .address = strdup("b@example.kz")};
    apply_to_family(KZ_WITHDRAW);
    assert_non_null(strstr(check(), "is missing from the queue"));
}

static void a_restore_to_before_a_jump_of_the_clock_silences_no_family(void **state)
{
    (void)state;
    address->notified.time = town.time + INT64_C(365) * 24 * 3600 * 1000;
    call(0);
    (void)check();
    assert_int_equal(attempts, 1);
    assert_true(address->notified.time <= town.time);
}

static void a_referral_that_a_restore_removed_is_reported(void **state)
{
    (void)state;
    address->notified.turn = 99;
    assert_non_null(strstr(check(), "the referral that we told you about is missing"));
    assert_int_equal(attempts, 1);
}

static void a_channel_that_fails_through_the_night_is_failing_again_in_the_morning(void **state)
{
    (void)state;
    call(0);
    answer.result = KZ_DELIVERY_RETRY;
    (void)check();
    pass_time(1, 23);
    while (metrics().backlog > 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_true(metrics().refusal[0] != '\0');
    pass_time(2, 7);
    while (attempts < 2)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_true(metrics().is_failing);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(an_event_that_recurs_during_its_delivery_is_sent_again),
        TEST(nothing_is_sent_while_the_mirror_is_behind),
        TEST(a_mirror_that_lacks_what_the_family_knows_ends_no_subscription),
        TEST(at_night_only_a_fresh_confirmation_is_sent),
        TEST(a_clock_that_was_ahead_for_a_moment_delays_nothing),
        TEST(a_refusal_is_retried_and_visible),
        TEST(a_refused_notification_is_dropped_when_it_is_no_longer_true),
        TEST(an_unknown_recipient_stays_listed_as_not_delivered),
        TEST(an_address_is_erased_after_its_final_notification),
        TEST(a_refused_final_notification_keeps_the_address_for_thirty_days),
        TEST(an_unconfirmed_address_gets_no_news_and_is_erased_after_a_week),
        TEST(a_family_whose_application_a_restore_lost_is_notified),
        TEST(a_rest_that_version_1_kept_silent_about_is_sent_after_the_upgrade),
        TEST(a_family_whose_number_another_has_after_a_restore_is_not_told_its_news),
        TEST(a_restore_to_before_a_jump_of_the_clock_silences_no_family),
        TEST(a_referral_that_a_restore_removed_is_reported),
        TEST(a_channel_that_fails_through_the_night_is_failing_again_in_the_morning),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
