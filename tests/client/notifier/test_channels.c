/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the parts of the e-mail and Web Push channels that perform no I/O. */
#include "client/services/notifier/channels/mail_format.h"
#include "client/services/notifier/channels/mail_reply.h"
#include "client/services/notifier/channels/push_services.h"
#include "tests/statemachine/base/testing.h"

#include <stdio.h>
#include <stdlib.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct kz_mail_reply reply_of(const char *text)
{
    struct kz_mail_reply reply = {0};

    kz_mail_reply_append(&reply, text, strlen(text));
    return reply;
}

static bool is_unknown(const char *text, const char *to)
{
    struct kz_mail_reply reply = reply_of(text);

    return kz_mail_reply_is_unknown_recipient(&reply, "kezek@example.kz", to);
}

static void only_a_clear_reply_means_that_the_recipient_is_unknown(void **state)
{
    static const char *const clear[] = {
        "550 5.1.1 <a@b.kz>: Recipient address rejected: User unknown in relay recipient table",
        "550-5.1.1 This account does not exist.\r\n550 5.1.1 Check the address.\r\n",
        "556 5.1.10 <a@b.kz>: Recipient address rejected: Domain b.kz does not accept mail",
        "550 Unrouteable address",
        "550 No such user here",
        "550 5.7.1 No such user! 1700000000-AbC",
        "550 invalid mailbox a@b.kz: user not found",
        "550 5.0.0 <a@b.kz>... User unknown",
    };
    static const char *const doubtful[] = {
        "",
        "550",
        "550 relay not permitted",
        "550 Administrative prohibition",
        "550 Requested action not taken: mailbox unavailable",
        "550 5.1.0 <kezek@example.kz>: Sender address rejected: User unknown",
        "550 5.1.1 <KEZEK@example.kz>: User unknown",
        "550 5.1.1 Sender unknown",
        "550-Verification failed\r\n550-Unrouteable address\r\n550 Sender verify failed\r\n",
        "553 5.1.7 Bad address syntax",
        "553 5.1.8 Domain does not exist",
        "550 5.1.11 Something new",
        "550 5.2.2 Mailbox full",
        "550 5.2.1 This account is disabled",
        "550 5.7.1 Unknown user, please log in",
        "551 User not local",
        "554 5.7.1 <a@b.kz>: Relay access denied",
        "450 4.1.1 <a@b.kz>: Recipient address rejected: User unknown",
    };
    (void)state;

    for (size_t i = 0; i < COUNT(clear); i++)
        if (!is_unknown(clear[i], "a@b.kz")) fail_msg("%s", clear[i]);
    for (size_t i = 0; i < COUNT(doubtful); i++)
        if (is_unknown(doubtful[i], "a@b.kz")) fail_msg("%s", doubtful[i]);
    assert_true(is_unknown("550 5.1.1 <sender@b.kz>: User unknown", "sender@b.kz"));
    assert_false(is_unknown("550 5.1.1 Sender unknown", "sender@b.kz"));
}

static void a_recipient_cannot_pass_for_the_providers_daily_limit(void **state)
{
    static const struct {
        enum kz_mail_stage stage;
        enum kz_delivery_fault fault;
        const char *text;
    } cases[] = {
        {KZ_MAIL_GREETING, KZ_FAULT_SERVICE, ""},
        {KZ_MAIL_LOGIN, KZ_FAULT_LOGIN, "535 5.7.8 Wrong password"},
        {KZ_MAIL_LOGIN, KZ_FAULT_SERVICE, "454 4.7.0 Temporary authentication failure"},
        {KZ_MAIL_SENDER, KZ_FAULT_DAILY_LIMIT, "451 Too many messages per day"},
        {KZ_MAIL_MESSAGE, KZ_FAULT_DAILY_LIMIT, "550 5.4.5 Daily user sending limit exceeded"},
        {KZ_MAIL_MESSAGE, KZ_FAULT_DAILY_LIMIT, "554 5.2.0 SubmissionQuotaExceededException"},
        {KZ_MAIL_MESSAGE, KZ_FAULT_UNCLEAR, ""},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_UNCLEAR, "554 5.7.1 Relay access denied"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_UNCLEAR, "550 No route to daily.quota at daily-limit.kz"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_RECIPIENT, "552 5.2.2 Over its daily quota"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_RECIPIENT, "450 4.1.1 host said: daily limit"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_UNCLEAR, "451 4.7.1 Daily limit for this destination"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_UNCLEAR, "451 Too many messages per day to daily-limit.kz"},
        {KZ_MAIL_RECIPIENT, KZ_FAULT_DAILY_LIMIT,
         "450 4.7.1 <daily.quota@daily-limit.kz>: Recipient address rejected: daily quota"},
    };
    (void)state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct kz_mail_reply reply = reply_of(cases[i].text);
        if (kz_mail_reply_fault(&reply, cases[i].stage, "daily.quota@daily-limit.kz") !=
            cases[i].fault)
            fail_msg("%s", cases[i].text);
    }
}

static void a_redacted_reply_is_one_line_without_the_recipient(void **state)
{
    char text[KZ_MAIL_REPLY_SIZE];
    struct kz_mail_reply reply =
        reply_of("550-<ANA.B@Example.KZ>: no\x1b\xff\r\n550 \"Ana.B\" ana.b%40example.kz\r\n");
    (void)state;

    kz_mail_reply_redact(&reply, "ana.b@example.kz", text);
    assert_string_equal(text, "550-<*>: no ? 550 * *");
    for (int padding = KZ_MAIL_REPLY_SIZE - 40; padding < KZ_MAIL_REPLY_SIZE; padding++) {
        char line[2 * KZ_MAIL_REPLY_SIZE];
        (void)snprintf(line, sizeof line, "550 %0*d ana.b@example.kz", padding, 0);
        reply = reply_of(line);
        kz_mail_reply_redact(&reply, "ana.b@example.kz", text);
        assert_null(strchr(text, 'a'));
    }
}

static void an_email_has_short_lines_and_can_be_unsubscribed(void **state)
{
    char subject[KZ_NOTIFICATION_TEXT_SIZE] = "";
    struct kz_mail_content message = {"ana@example.kz", subject, "a\nb\r\n", ""};
    (void)state;

    memset(subject, 'x', sizeof subject - 1);
    char *text = kz_mail_format(&message, "kezek@example.kz", 0, "1");
    for (const char *line = text; *line != '\0'; line = strstr(line, "\r\n") + 2)
        assert_in_range(strcspn(line, "\r\n"), 0, 76);
    assert_non_null(strstr(text, "\r\nAuto-Submitted: auto-generated\r\n\r\nYQ0KYg0K\r\n"));
    assert_null(strstr(text, "List-Unsubscribe"));
    free(text);

    message.unsubscribe = "https://a.kz/u?token=1";
    text = kz_mail_format(&message, "kezek@example.kz", 0, "1");
    assert_non_null(strstr(text, "\r\nList-Unsubscribe: <https://a.kz/u?token=1>\r\n"
                                 "List-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n"));
    free(text);
}

static void a_suffix_allows_only_the_hosts_below_its_domain(void **state)
{
    static const char *const refused[] = {
        "https://push.example/1",
        "https://.push.example/1",
        "https://evilpush.example/1",
        "https://a.push.example.evil.example/1",
        "https://evil.example/a.push.example",
        "https://evil.example#.push.example",
        "https://evil.example\\.push.example/1",
        "https://a.push.example@evil.example/1",
        "https://a.push.example:8443/1",
        "https://*.push.example/1",
        "http://a.push.example/1",
        "https://a.one.example/1",
    };
    static const char *const invalid[] = {"*", "*.", "*.com", "*.com.", "*a.b.kz", "a.*.b.kz"};
    struct kz_push_services services = {0};
    struct kz_push_target target;
    struct kz_error error;
    (void)state;

    assert_int_equal(kz_push_services_parse("one.example, *.Push.example", NULL, &services, &error),
                     KZ_OK);
    assert_true(kz_push_services_find(&services, "https://A-1.b.push.example:443/1", &target));
    assert_string_equal(target.origin, "https://a-1.b.push.example");
    assert_true(target.service == 1 && !target.is_test);
    for (size_t i = 0; i < COUNT(refused); i++)
        if (kz_push_services_find(&services, refused[i], &target)) fail_msg("%s", refused[i]);
    for (size_t i = 0; i < COUNT(invalid); i++) {
        services = (struct kz_push_services){0};
        assert_int_equal(kz_push_services_parse(invalid[i], NULL, &services, &error), KZ_USAGE);
    }
}

static void the_example_configuration_covers_the_common_browsers(void **state)
{
    static const char *const endpoints[] = {
        "https://fcm.googleapis.com/1",
        "https://jmt17.google.com/1",
        "https://updates.push.services.mozilla.com/1",
        "https://web.push.apple.com/1",
        "https://wns2-par02p.notify.windows.com/w/?token=1",
    };
    struct kz_push_services services = {0};
    struct kz_push_target target;
    struct kz_error error;
    char line[512];
    char list[512] = "";
    FILE *file = fopen(EXAMPLE_PATH, "re");
    (void)state;

    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL)
        (void)sscanf(line, "# push-services = %511s", list);
    (void)fclose(file);
    assert_int_equal(kz_push_services_parse(list, NULL, &services, &error), KZ_OK);
    for (size_t i = 0; i < COUNT(endpoints); i++)
        assert_true(kz_push_services_find(&services, endpoints[i], &target));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_clear_reply_means_that_the_recipient_is_unknown),
        cmocka_unit_test(a_recipient_cannot_pass_for_the_providers_daily_limit),
        cmocka_unit_test(a_redacted_reply_is_one_line_without_the_recipient),
        cmocka_unit_test(an_email_has_short_lines_and_can_be_unsubscribed),
        cmocka_unit_test(a_suffix_allows_only_the_hosts_below_its_domain),
        cmocka_unit_test(the_example_configuration_covers_the_common_browsers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
