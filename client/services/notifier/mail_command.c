/* SPDX-License-Identifier: Apache-2.0 */
/* Reads an e-mail's text from standard input, sends it, and explains a failure. */
#include "client/services/notifier/mail_command.h"

#include "client/services/notifier/channels/mail.h"

#include <signal.h>
#include <sysexits.h>

#define TEXT_SIZE_MAX (1 << 20)

/* Returns the text on standard input, or NULL if it is unreadable, too long or binary. */
static const char *read_text(void)
{
    static char text[TEXT_SIZE_MAX + 2];
    size_t size = fread(text, 1, TEXT_SIZE_MAX + 1, stdin);

    return ferror(stdin) == 0 && size <= TEXT_SIZE_MAX && strlen(text) == size ? text : NULL;
}

/* Unlike a family's address, an operator's may have a host without a dot, as root@localhost has. */
static bool is_recipient(const char *address)
{
    char qualified[KZ_OPTION_SIZE + sizeof ".kz"];

    (void)snprintf(qualified, sizeof qualified, "%s.kz", address);
    return kz_subscription_address_is_valid(KZ_CHANNEL_MAIL, qualified);
}

static enum kz_status send_mail(const struct kz_notifier_options *options,
                                struct kz_mail_outcome *out_outcome, struct kz_error *error)
{
    const struct kz_mail_options mail = {options->mail_server, options->mail_from,
                                         kz_option_or_null(options->mail_login),
                                         kz_option_or_null(options->mail_helo), options->portal};
    struct kz_mail_content content = {options->to, options->subject, NULL, ""};

    if (!is_recipient(options->to))
        return kz_error_set(error, KZ_USAGE,
                            "--to must be an address such as name@example.kz, not \"%.60s\"",
                            options->to);
    if (options->subject[0] != '\0') {
        content.text = read_text();
        if (content.text == NULL)
            return kz_error_set(error, KZ_USAGE,
                                "standard input must be a text in UTF-8 of at most 1 MiB");
    }
    return kz_mail_send_one(&mail, &content, out_outcome, error);
}

static void explain(const struct kz_notifier_options *options,
                    const struct kz_mail_outcome *outcome)
{
    bool is_reply = outcome->reason[0] == '4' || outcome->reason[0] == '5';

    if (!is_reply || outcome->stage == KZ_MAIL_GREETING) {
        (void)fprintf(stderr, "kezek-gateway: cannot use the mail server %s", options->mail_server);
    } else if (outcome->stage == KZ_MAIL_LOGIN) {
        (void)fprintf(stderr, "kezek-gateway: the mail server %s refuses the login",
                      options->mail_server);
    } else {
        (void)fprintf(stderr, "kezek-gateway: the mail server %s refuses mail from %s",
                      options->mail_server, options->mail_from);
        if (outcome->stage != KZ_MAIL_SENDER) (void)fprintf(stderr, " to %s", options->to);
    }
    (void)fprintf(stderr, ": %s\n", outcome->reason);
}

int kz_mail_command_run(const struct kz_notifier_options *options)
{
    struct kz_mail_outcome outcome = {.result = KZ_DELIVERY_RETRY};
    struct kz_error error = {.text = ""};

    (void)signal(SIGPIPE, SIG_IGN);
    if (send_mail(options, &outcome, &error) != KZ_OK) {
        (void)fprintf(stderr, "kezek-gateway: %s\n", error.text);
        return 2;
    }
    if (outcome.result == KZ_DELIVERY_ACCEPTED) return 0;
    explain(options, &outcome);
    if (outcome.result == KZ_DELIVERY_REJECTED) return EX_DATAERR;
    if (outcome.fault == KZ_FAULT_LOGIN) return EX_NOPERM;
    return outcome.fault == KZ_FAULT_DAILY_LIMIT ? EX_TEMPFAIL : 1;
}
