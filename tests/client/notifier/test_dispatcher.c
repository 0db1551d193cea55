/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the dispatcher with one family in a small town, and a channel whose answers the test
 * controls. */
#include "tests/statemachine/base/testing.h"

#include "client/notifier/content/templates.h"
#include "client/notifier/dispatcher.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "tests/statemachine/rules/town.h"

#include <stdlib.h>
#include <unistd.h>

static char directory[64];
static uv_loop_t loop;
static struct town town;
static struct kz_change_index changes = {.file = -1};
static struct kz_subscription_store *store;
static struct kz_details_directory *details;
static struct kz_dispatcher *dispatcher;
static struct kz_subscription *address;
static uint64_t family;
static char accepted[16384]; /* The subjects and bodies of the accepted e-mails. */
static struct kz_delivery answer;
static unsigned attempts;
static bool is_behind;
/* If true, the channel does not answer until the test calls `held.sent`. */
static bool is_holding;
static struct {
    kz_delivery_callback sent;
    void *data;
} held;

static const struct kz_machine *current_state(void *context, int64_t *out_now)
{
    (void)context;
    *out_now = town.time;
    return is_behind ? NULL : town.machine;
}

static void send_mail(void *context, const struct kz_notification_text *message,
                      kz_delivery_callback sent, void *data)
{
    size_t size = strlen(accepted);
    (void)context;
    attempts++;
    if (answer.result == KZ_DELIVERY_ACCEPTED)
        (void)snprintf(accepted + size, sizeof accepted - size, "%s\n%s", message->summary,
                       message->long_text);
    held.sent = sent;
    held.data = data;
    if (!is_holding) sent(data, &answer);
}

/* Applies ENTRY, and notes its steps as the change feed does. */
static void apply(struct kz_entry entry)
{
    struct kz_steps steps = {.count = 0};
    uint32_t step_count = 0;

    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_true(kz_index_rows_read(&steps, town.machine, &entry, &step_count));
    assert_int_equal(kz_change_index_add(&changes, steps.items, steps.count, NULL), KZ_OK);
    for (uint32_t i = 0; i < step_count; i++)
        if (steps.items[i].application == family)
            address->recurred |= kz_notified_add_step(&address->notified, &steps.items[i]);
    kz_steps_finish(&steps);
}

static void apply_to_family(enum kz_entry_type type)
{
    struct kz_entry entry = town_entry(type);
    entry.application_only.application = family;
    apply(entry);
}

static void pass_time(int days, int hour)
{
    town_set_hour(&town, days, hour);
    for (struct kz_entry entry; kz_machine_due(town.machine, town.time, &entry, 1) == 1;)
        apply(entry);
}

/* Publishes a place on the evening of DAYS after Monday. The next morning calls the family. */
static void call(int days)
{
    town_vacancy(&town, 1, 1);
    pass_time(days, 18);
    pass_time(days + 1, 7);
}

static const char *run(void)
{
    for (int i = 0; i < 20; i++)
        (void)uv_run(&loop, UV_RUN_NOWAIT);
    return accepted;
}

/* Checks the subscription, and returns what the channel accepted. */
static const char *check(void)
{
    accepted[0] = '\0';
    kz_dispatcher_check(dispatcher, address);
    return run();
}

static const char *wait_for_mail(void)
{
    while (accepted[0] == '\0')
        (void)uv_run(&loop, UV_RUN_ONCE);
    return run();
}

static struct kz_channel_metrics metrics(void)
{
    return kz_dispatcher_metrics(dispatcher).channels[KZ_CHANNEL_MAIL];
}

static int set_up_with_rules(uint32_t rules)
{
    struct kz_error error;
    struct kz_entry version = town_entry(KZ_VERSION_ENTRY);
    struct kz_entry secret = town_entry(KZ_SECRET);
    struct kz_dispatcher_options options = {
        .loop = &loop,
        .changes = &changes,
        .senders = {[KZ_CHANNEL_MAIL] = {.send = send_mail, .in_flight_max = 4}},
        .portal = "https://kezek.example.kz",
        .current_state = current_state,
    };
    (void)snprintf(directory, sizeof directory, "/tmp/kezek-dispatcher-XXXXXX");
    if (mkdtemp(directory) == NULL ||
        kz_subscription_store_open(directory, &store, &error) != KZ_OK)
        return -1;
    options.store = store;
    options.directory = details = kz_directory_create();
    town = town_create();
    family = town_application(&town, KZ_GENERAL);
    (void)uv_loop_init(&loop);
    dispatcher = kz_dispatcher_create(&options);
    answer = (struct kz_delivery){.result = KZ_DELIVERY_ACCEPTED};
    is_behind = is_holding = false;
    attempts = 0;

    address = kz_subscription_store_add(store, family);
    address->channel = KZ_CHANNEL_MAIL;
    address->language = 2;
    address->is_confirmed = true;
    address->address = strdup("a@example.kz");
    version.version.rules = rules;
    apply(version);
    secret.secret = (struct kz_secret_fields){family, {1}};
    apply(secret);
    (void)kz_machine_secret(town.machine, family, address->code_hash);
    kz_dispatcher_mark_notified(dispatcher, address);
    return 0;
}

static int set_up(void **state)
{
    (void)state;
    return set_up_with_rules(kz_rules_known());
}

static int set_up_version_5(void **state)
{
    (void)state;
    return set_up_with_rules(KZ_RULES_WITH_ATTENDANCE);
}

static int tear_down(void **state)
{
    char path[96];
    (void)state;
    kz_dispatcher_close(dispatcher);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    kz_directory_destroy(details);
    kz_subscription_store_close(store);
    town_destroy(&town);
    kz_change_index_close(&changes);
    (void)snprintf(path, sizeof path, "%s/lock", directory);
    (void)unlink(path);
    (void)snprintf(path, sizeof path, "%s/addresses", directory);
    (void)unlink(path);
    return rmdir(directory) | uv_loop_close(&loop);
}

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

/* ---- Outages and mistakes (R55 to R57) ---- */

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
    assert_non_null(strstr(check(), "Your last day has moved"));
    assert_non_null(strstr(accepted, "The last day is 1\u00a0December"));
    assert_int_equal(attempts, 2);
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
    assert_non_null(strstr(accepted, "among the first to be called"));
    assert_int_equal(attempts, 1);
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

static void news_of_a_section_waits_until_earlier_releases_cannot_return(void **state)
{
    struct kz_entry version = town_entry(KZ_VERSION_ENTRY);
    (void)state;
    wish_for(1, 0);
    make_section(1, "kk", "");
    assert_string_equal(check(), "");
    version.version.rules = KZ_RULES_WITH_RENEWAL;
    apply(version);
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

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(news_is_sent_once_in_the_subject_and_the_first_line),
        TEST(the_last_day_is_announced_on_the_evening_before),
        TEST(a_reminder_sends_nobody_to_a_closed_kindergarten),
        TEST(the_question_whether_the_family_still_waits_is_asked_each_year),
        TEST(a_lost_turn_is_sent_before_the_next_one),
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
        TEST(a_family_whose_number_another_has_after_a_restore_is_not_told_its_news),
        TEST(a_restore_to_before_a_jump_of_the_clock_silences_no_family),
        TEST(a_referral_that_a_restore_removed_is_reported),
        TEST(a_channel_that_fails_through_the_night_is_failing_again_in_the_morning),
        TEST(a_rest_that_version_1_kept_silent_about_is_sent_after_the_upgrade),
        TEST(after_an_outage_a_referred_family_is_told_only_its_new_last_day),
        TEST(after_an_outage_a_called_family_is_told_its_new_last_day),
        TEST(an_unsent_lapse_is_dropped_when_the_place_is_returned),
        TEST(a_renewal_without_the_place_says_what_the_family_gets),
        TEST(a_lapse_after_a_renewal_is_sent),
        TEST(a_correction_reports_the_cancelled_referral_and_the_new_queue),
        TEST(the_author_is_found_in_an_earlier_queue),
        cmocka_unit_test_setup_teardown(
            news_of_a_section_waits_until_earlier_releases_cannot_return, set_up_version_5,
            tear_down),
        TEST(news_of_a_section_is_dropped_if_the_list_is_sent_again_at_night),
        TEST(the_language_survives_the_longest_names),
        TEST(a_text_message_about_a_section_says_what_to_check),
        TEST(each_text_message_about_a_closed_section_has_its_own_news),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
