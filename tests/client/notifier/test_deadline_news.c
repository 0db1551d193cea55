/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what a family is told about turns, deadlines, outages and corrected mistakes. */
#include "tests/client/notifier/dispatcher_fixture.h"

static void news_is_sent_once_in_the_subject_and_the_first_line(void **state)
{
    (void)state;
    assert_string_equal(check(), "");
    call(0);
    assert_non_null(strstr(check(), "It is your turn to choose a kindergarten (application 4)\n"));
    assert_string_equal(check(), "");
    assert_int_equal(town_claim(&town, family, 1), KZ_RESULT_OK);
    assert_string_equal(
        check(),
        "Your child has a place in a kindergarten (application 4)\n"
        "Your child has a place: Garden.\n\n"
        "Please bring the documents to the kindergarten of your referral. The last day is "
        "1\u00a0December\u00a02026.\n\n"
        "Please bring the child’s birth certificate, a parent’s identity card and the child’s "
        "health record.\n\n"
        "Your application's page:\nhttps://kezek.example.kz/en/n/4\n\n"
        "Kindergarten queue: Town. Application 4.\n"
        "You subscribed to these e-mails on your application's page. To unsubscribe, open this "
        "link:\nhttps://kezek.example.kz/en/n/4#stop=00000000000000000000000000000000\n");
    assert_string_equal(check(), "");
    assert_int_equal(address->sent_at, town.time);
    kz_dispatcher_repeat(dispatcher, address);
    assert_non_null(strstr(check(), "Your child has a place: Garden."));
}

static void the_last_day_is_announced_on_the_evening_before(void **state)
{
    (void)state;
    call(0);
    (void)check();
    pass_time(2, 17);
    assert_string_equal(check(), "");
    pass_time(2, 18);
    assert_non_null(strstr(check(), "Your last day is near."));
    assert_non_null(strstr(accepted, "The last day is 26\u00a0November"));
    assert_string_equal(check(), "");
}

static void a_reminder_sends_nobody_to_a_closed_kindergarten(void **state)
{
    struct kz_entry closure = town_entry(KZ_KINDERGARTEN);
    (void)state;
    call(0);
    assert_int_equal(town_claim(&town, family, 1), KZ_RESULT_OK);
    closure.kindergarten = (struct kz_kindergarten_fields){1, 1, {"Garden", 6}, false};
    apply(closure);
    (void)check();
    pass_time(7, 18);
    assert_non_null(strstr(check(), "Your last day is near."));
    assert_non_null(strstr(accepted, "This kindergarten or group has closed"));
    assert_null(strstr(accepted, "bring the documents"));
}

static void the_question_whether_the_family_still_waits_is_asked_each_year(void **state)
{
    (void)state;
    pass_time(364, 18);
    assert_string_equal(check(), "");
    pass_time(365, 7);
    assert_non_null(strstr(check(), "Your position is 1."));
    apply_to_family(KZ_REST);
    assert_null(strstr(check(), "Do you still need"));
    pass_time(730, 7);
    assert_non_null(strstr(check(), "Do you still need"));
    assert_non_null(strstr(accepted, "until you press “We are ready”"));
}

static void a_lost_turn_is_sent_before_the_next_one(void **state)
{
    (void)state;
    call(0);
    call(3);
    const char *missed = strstr(check(), "has run out");
    assert_non_null(missed);
    assert_non_null(strstr(missed, "It is your turn"));
    assert_int_equal(attempts, 2);
}

/* Gives the family a referral whose last day is Tuesday, 1 December, which is day 8. */
static void refer(void)
{
    struct kz_entry claim = town_entry(KZ_CLAIM);

    call(0);
    claim.claim = (struct kz_claim_fields){family, 1};
    apply(claim);
    (void)check();
    attempts = 0;
}

static void protect_deadlines(void)
{
    struct kz_entry entry = town_entry(KZ_POLICY);
    struct kz_territory_fields territory;

    assert_true(kz_machine_territory(town.machine, 1, &territory, &entry.policy));
    entry.policy.protect_deadlines = KZ_SETTING_ON;
    apply(entry);
}

static void renew(void)
{
    struct kz_entry entry = town_entry(KZ_RENEW);

    entry.renew = (struct kz_renew_fields){family, {1}};
    apply(entry);
}

static void after_an_outage_a_referred_family_is_told_only_its_new_last_day(void **state)
{
    (void)state;
    refer();
    pass_time(7, 7);
    protect_deadlines();
    town_set_hour(&town, 8, 9);
    assert_string_equal(check(), "");
    pass_time(8, 9);
    assert_non_null(strstr(check(), "was out of service"));
    assert_non_null(strstr(accepted, "The last day is 2\u00a0December"));
    assert_int_equal(attempts, 1);
}

static void after_an_outage_a_called_family_is_told_its_new_last_day(void **state)
{
    (void)state;
    call(0);
    (void)check();
    protect_deadlines();
    pass_time(4, 9);
    assert_non_null(strstr(check(), "was out of service"));
    assert_non_null(strstr(accepted, "The last day is 1\u00a0December"));
    assert_int_equal(attempts, 2);
}

/* Lets the cluster run until the morning of the referral's last day, Tuesday, 1 December. */
static void reach_the_last_day(void)
{
    refer();
    pass_time(7, 7);
    pass_time(7, 18);
    pass_time(8, 7);
    protect_deadlines();
    (void)check();
    attempts = 0;
}

static void a_late_evening_is_reported_as_an_outage(void **state)
{
    (void)state;
    reach_the_last_day();
    pass_time(8, 21);
    assert_string_equal(check(), "");
    pass_time(9, 7);
    assert_non_null(strstr(check(), "was out of service"));
    assert_non_null(strstr(accepted, "The last day is 2\u00a0December"));
    assert_int_equal(attempts, 1);
}

static void a_lost_date_that_is_declared_a_day_off_is_reported_once(void **state)
{
    (void)state;
    reach_the_last_day();
    town_set_hour(&town, 9, 2);
    apply((struct kz_entry){KZ_CALENDAR, .calendar = {MONDAY + 8, false}});
    pass_time(9, 7);
    assert_non_null(strstr(check(), "Your last day has moved."));
    assert_non_null(strstr(accepted, "The last day is 2\u00a0December"));
    assert_null(strstr(accepted, "was out of service"));
    assert_int_equal(attempts, 1);
}

static void an_unsent_lapse_is_dropped_when_the_place_is_returned(void **state)
{
    (void)state;
    refer();
    pass_time(9, 7);
    renew();
    assert_non_null(strstr(check(), "Please bring the documents"));
    assert_int_equal(attempts, 1);
}

static void a_renewal_without_the_place_says_what_the_family_gets(void **state)
{
    (void)state;
    refer();
    pass_time(9, 7);
    pass_time(10, 7);
    renew();
    assert_non_null(strstr(check(), "could not be returned"));
    assert_non_null(strstr(accepted, "among the first to be offered"));
    assert_null(strstr(accepted, "taken back"));
    assert_int_equal(attempts, 1);
}

static void a_retracted_or_revoked_place_is_reported_as_taken_back(void **state)
{
    struct kz_entry retraction = town_entry(KZ_RETRACT);
    (void)state;
    refer();
    apply_to_family(KZ_REVOKE);
    assert_non_null(strstr(check(), "has been taken back"));
    assert_non_null(strstr(accepted, "among the first to be offered"));
    call(1);
    (void)check();
    retraction.places = (struct kz_places_fields){1, 2021, KZ_ORDINARY, 1};
    apply(retraction);
    assert_non_null(strstr(check(), "has been taken back"));
    assert_non_null(strstr(accepted, "among the first to be offered"));
}

static void a_twin_that_is_owed_a_call_is_not_told_of_a_lost_place(void **state)
{
    struct kz_entry link = town_entry(KZ_TWIN);
    struct kz_application_view waiting;
    (void)state;
    link.twin = (struct kz_twin_fields){town_application(&town, KZ_OUT_OF_TURN), family, {1}};
    apply(link);
    call(0);
    assert_true(kz_machine_application(town.machine, family, &waiting) && waiting.owed);
    assert_string_equal(check(), "");
}

static void a_lapse_after_a_renewal_is_sent(void **state)
{
    (void)state;
    refer();
    pass_time(9, 7);
    renew();
    pass_time(30, 7);
    assert_non_null(strstr(check(), "no longer held for you. This happened automatically"));
    assert_int_equal(attempts, 1);
}

static void a_correction_reports_the_cancelled_referral_and_the_new_queue(void **state)
{
    struct kz_entry entry = town_entry(KZ_CORRECT);
    (void)state;
    refer();
    entry.correct = (struct kz_correct_fields){family, 2022, KZ_ORDINARY, true};
    apply(entry);
    assert_non_null(strstr(check(), "so it was cancelled. Please do not bring documents"));
    assert_non_null(strstr(accepted, "The birth year is now 2022"));
    assert_int_equal(attempts, 2);
}

static void the_author_is_found_in_an_earlier_queue(void **state)
{
    struct kz_entry entry = town_entry(KZ_CORRECT);
    (void)state;
    refer();
    pass_time(9, 7);
    for (uint16_t i = 1; i <= 3; i++) {
        entry.correct =
            (struct kz_correct_fields){family, (uint16_t)(2021 + i % 2), KZ_ORDINARY, false};
        apply(entry);
    }
    assert_non_null(strstr(check(), "no longer held for you. This happened automatically"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(news_is_sent_once_in_the_subject_and_the_first_line),
        TEST(the_last_day_is_announced_on_the_evening_before),
        TEST(a_reminder_sends_nobody_to_a_closed_kindergarten),
        TEST(the_question_whether_the_family_still_waits_is_asked_each_year),
        TEST(a_lost_turn_is_sent_before_the_next_one),
        TEST(after_an_outage_a_referred_family_is_told_only_its_new_last_day),
        TEST(after_an_outage_a_called_family_is_told_its_new_last_day),
        TEST(a_late_evening_is_reported_as_an_outage),
        TEST(a_lost_date_that_is_declared_a_day_off_is_reported_once),
        TEST(an_unsent_lapse_is_dropped_when_the_place_is_returned),
        TEST(a_renewal_without_the_place_says_what_the_family_gets),
        TEST(a_retracted_or_revoked_place_is_reported_as_taken_back),
        TEST(a_twin_that_is_owed_a_call_is_not_told_of_a_lost_place),
        TEST(a_lapse_after_a_renewal_is_sent),
        TEST(a_correction_reports_the_cancelled_referral_and_the_new_queue),
        TEST(the_author_is_found_in_an_earlier_queue),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
