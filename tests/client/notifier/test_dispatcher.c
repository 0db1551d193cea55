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

/* Lets the channel accept the message in flight, and returns what it accepts after that one. */
static const char *release(void)
{
    accepted[0] = '\0';
    is_holding = false;
    held.sent(held.data, &answer);
    return run();
}

static void hold_news_of_a_place(void)
{
    struct kz_entry claim = town_entry(KZ_CLAIM);

    call(0);
    claim.claim = (struct kz_claim_fields){family, 1};
    apply(claim);
    is_holding = true;
    assert_non_null(strstr(check(), "Your child has a place"));
}

static void an_enrolment_during_a_delivery_is_not_taken_for_a_restore(void **state)
{
    struct kz_entry policy = town_entry(KZ_POLICY);
    struct kz_territory_fields territory;
    (void)state;
    hold_news_of_a_place();
    apply_to_family(KZ_ENROL);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy.policy));
    policy.policy.by_wishes = policy.policy.transfers = KZ_SETTING_ON;
    apply(policy);
    apply((struct kz_entry){KZ_WISH, .wish = {family, {2}}});
    assert_null(strstr(release(), "technical failure"));
    assert_int_equal(address->notified.turn, 0);
}

static void a_reminder_that_is_requested_during_a_delivery_is_sent(void **state)
{
    (void)state;
    hold_news_of_a_place();
    kz_dispatcher_repeat(dispatcher, address);
    assert_non_null(strstr(release(), "Your child has a place"));
}

static void a_delivery_does_not_bring_back_news_that_a_new_list_has_dropped(void **state)
{
    const struct kz_application_view application = {.wishes = {2}};
    (void)state;
    apply((struct kz_entry){KZ_IDENTIFY, .identify = {family, {7}, {1}}});
    is_holding = true;
    (void)check();
    address->overtaken |= kz_notified_add_passed_over(&address->notified);
    apply((struct kz_entry){KZ_WISH, .wish = {family, {2}}});
    address->overtaken |= kz_notified_add_own_list(&address->notified, &application);
    assert_string_equal(release(), "");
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

static void void_code(void)
{
    apply((struct kz_entry){KZ_MEMBERSHIP, .membership = {.cluster = {1}}});
    apply((struct kz_entry){KZ_MEMBERSHIP, .membership = {.cluster = {2}}});
    apply((struct kz_entry){KZ_SECRET, .secret.application = family});
}

/* The address may be a stranger's, so it learns nothing about the referral. */
static void a_voided_code_sends_the_family_to_the_department_and_reveals_nothing(void **state)
{
    (void)state;
    call(0);
    apply((struct kz_entry){KZ_CLAIM, .claim = {family, 1}});
    void_code();
    assert_non_null(strstr(check(), "birth certificate to the education department"));
    assert_null(strstr(accepted, "Garden"));
    assert_null(strstr(accepted, "2026"));
    assert_int_equal(attempts, 1);
    assert_int_equal(kz_subscription_store_count(store), 0);
}

static void a_family_that_already_has_its_new_code_is_not_sent_to_the_department(void **state)
{
    (void)state;
    void_code();
    apply((struct kz_entry){KZ_SECRET, .secret = {family, {2}}});
    assert_non_null(strstr(check(), "Enter the new code"));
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
        TEST(an_enrolment_during_a_delivery_is_not_taken_for_a_restore),
        TEST(a_reminder_that_is_requested_during_a_delivery_is_sent),
        TEST(a_delivery_does_not_bring_back_news_that_a_new_list_has_dropped),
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
        TEST(a_voided_code_sends_the_family_to_the_department_and_reveals_nothing),
        TEST(a_family_that_already_has_its_new_code_is_not_sent_to_the_department),
        TEST(a_channel_that_fails_through_the_night_is_failing_again_in_the_morning),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
