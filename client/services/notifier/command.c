/* SPDX-License-Identifier: Apache-2.0 */
/* The tables of the notifier's options, and the checks of these options and their files. */
#include "client/services/notifier/command.h"

#include "client/services/notifier/channels/mail.h"
#include "client/services/notifier/channels/mail_login.h"
#include "client/services/notifier/channels/web_push.h"
#include "client/services/notifier/mail_command.h"
#include "client/services/notifier/process.h"
#include "client/services/notifier/store/subscription_store.h"
#include "client/services/shared/options/config_check.h"
#include "log/files/directory.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

static struct kz_notifier_options options;

/* clang-format off */
#define MAIL_OPTION_ROWS                                                                       \
    {"--mail-server", KZ_OPTION_TEXT(options.mail_server), .value_name = "URL",                \
     .help = "Mail server, as smtp://HOST[:PORT] or smtps://HOST[:PORT]"},                     \
    {"--mail-from", KZ_OPTION_TEXT(options.mail_from), .value_name = "ADDRESS",                \
     .help = "Sender address of e-mail notifications"},                                        \
    {"--mail-login", KZ_OPTION_TEXT(options.mail_login), .value_name = "FILE",                 \
     .help = "File that contains NAME:PASSWORD for the mail server"},                          \
    {"--mail-helo", KZ_OPTION_TEXT(options.mail_helo), .value_name = "HOST",                   \
     .help = "Full host name or IP address that is sent to the mail server in EHLO (default: " \
             "the portal's host)"}
/* clang-format on */

static struct kz_service_options *init(void)
{
    const struct kz_option table[] = {
        KZ_CONNECTION_OPTION_ROWS(options.cluster, "auditor"),
        {"--contacts", KZ_OPTION_TEXT(options.contacts), .value_name = "FILE",
         .help = "The gateway's contacts file, for kindergartens' addresses in e-mails. It is read "
                 "at the start"},
        KZ_PROXY_OPTION_ROW(options.outbound_proxy),
        {"--messages", kz_option_own_socket, options.messages, .max = KZ_OPTION_SIZE,
         .flags = KZ_OPTION_REQUIRED, .value_name = "PATH", .help = "Unix socket to listen on"},
        {"--addresses", KZ_OPTION_TEXT(options.addresses), .flags = KZ_OPTION_REQUIRED,
         .value_name = "DIR", .help = "Directory that stores families' notification addresses"},
        {"--portal", KZ_OPTION_TEXT(options.portal), .flags = KZ_OPTION_REQUIRED,
         .value_name = "URL", .help = "Public URL of the portal, for the links in notifications"},
        {"--program", KZ_OPTION_TEXT(options.program), .value_name = "FILE",
         .help = "Program that sends one notification, for example as an SMS. It reads {to, "
                 "language, text} as JSON from standard input"},
        MAIL_OPTION_ROWS,
        {"--mail-per-minute", kz_option_number, &options.mail_per_minute, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .value_name = "N",
         .help = "Maximum number of e-mails in any minute (default: no limit)"},
        {"--mail-per-day", kz_option_number, &options.mail_per_day, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .value_name = "N",
         .help = "Maximum number of e-mails in any 24 hours (default: no limit). Half is kept for "
                 "turns and deadlines"},
        {"--program-per-minute", kz_option_number, &options.program_per_minute, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .value_name = "N",
         .help = "Maximum number of messages through --program in any minute (default: no limit)"},
        {"--program-per-day", kz_option_number, &options.program_per_day, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .value_name = "N",
         .help = "Maximum number of messages through --program in any 24 hours (default: no "
                 "limit). Half is kept for turns and deadlines"},
        {"--push-services", KZ_OPTION_TEXT(options.push_services), .value_name = "HOST,…",
         .help = "Web Push services to which notifications may be sent, as host names or as "
                 "*.DOMAIN. No other host is contacted"},
        {"--push-test", KZ_OPTION_TEXT(options.push_test), .value_name = "HOST:PORT,FILE",
         .help = "For tests: a Web Push service on this machine, and its certificate"},
    };

    kz_service_options_init(&options.common, table, sizeof table / sizeof table[0], true);
    return &options.common;
}

static struct kz_service_options *init_mail(void)
{
    const struct kz_option table[] = {
        MAIL_OPTION_ROWS,
        {"--portal", KZ_OPTION_TEXT(options.portal), .value_name = "URL",
         .help = "Public URL of the portal, for the default of --mail-helo"},
        {"--to", KZ_OPTION_TEXT(options.to), .flags = KZ_OPTION_REQUIRED, .value_name = "ADDRESS",
         .help = "Recipient of the e-mail"},
        {"--subject", KZ_OPTION_TEXT(options.subject), .flags = KZ_OPTION_VERBATIM,
         .value_name = "TEXT",
         .help = "Subject of the e-mail, whose text is read from standard input. Without it, the "
                 "login, the sender and the recipient are tested, and nothing is sent"},
    };

    kz_service_options_init(&options.common, table, sizeof table / sizeof table[0], false);
    return &options.common;
}

static enum kz_status check_consistency(struct kz_error *error)
{
    if (!kz_option_normalize_url(options.portal))
        return kz_error_set(
            error, KZ_USAGE,
            "--portal must be a URL such as https://kezek.example.kz, not \"%.60s\"",
            options.portal);
    if (options.program[0] != '\0' && access(options.program, X_OK) != 0)
        return kz_error_set(error, KZ_USAGE, "--program: cannot run %s: %s", options.program,
                            strerror(errno));
    if ((options.mail_server[0] == '\0') != (options.mail_from[0] == '\0'))
        return kz_error_set(error, KZ_USAGE,
                            "--mail-server and --mail-from must be given together");
    return KZ_OK;
}

static enum kz_status read_mail_login(const char *path, struct kz_error *error)
{
    struct kz_mail_login login;
    enum kz_status status = kz_mail_login_read(path, &login, error);

    explicit_bzero(&login, sizeof login);
    return status;
}

static bool check_mail(const struct kz_config_check *check)
{
    const struct kz_mail_options mail = {options.mail_server, options.mail_from, NULL,
                                         kz_option_or_null(options.mail_helo), options.portal};

    return mail.server[0] == '\0' || kz_mail_check(&mail, check->error) == KZ_OK;
}

/* Checks the subscription store, and the Web Push options with the key that lies beside it. */
static bool check_addresses(const struct kz_config_check *check)
{
    char key[KZ_PATH_SIZE];
    struct kz_push_options push_options = {options.push_services,
                                           kz_option_or_null(options.push_test), NULL,
                                           options.portal, options.outbound_proxy};
    struct kz_push *push = NULL;

    if (!kz_config_check_path(check, "addresses", options.addresses, KZ_PATH_DIRECTORY,
                              kz_subscription_store_check))
        return false;
    if (push_options.services[0] == '\0' && push_options.test == NULL) return true;
    if (kz_path_join(options.addresses, KZ_PUSH_KEY_NAME, key, check->error) != KZ_OK) return false;
    if (access(key, F_OK) == 0) push_options.key = key;
    enum kz_status status = kz_push_create(&push_options, NULL, &push, check->error);
    kz_push_destroy(push);
    return status == KZ_OK;
}

static bool check_files(struct kz_config_check *check)
{
    const char *login = options.mail_server[0] == '\0' ? "" : options.mail_login;
    /* systemd reads this file as root, so it is checked before the switch to the unit's user. */
    bool is_credential = strcmp(login, KZ_MAIL_LOGIN_CREDENTIAL_PATH) == 0;

    if (is_credential && geteuid() == 0) {
        if (!kz_config_check_accept(check, "mail-login", read_mail_login(login, check->error)))
            return false;
        login = "";
    }
    return kz_config_check_begin(check, "kezek-messages", options.common.config,
                                 options.cluster.data) &&
           check_mail(check) &&
           kz_config_check_path(check, "mail-login", login, KZ_PATH_INPUT, read_mail_login) &&
           kz_config_check_path(check, "contacts", options.contacts, KZ_PATH_INPUT,
                                kz_config_check_contacts) &&
           kz_config_check_path(check, "program", options.program, KZ_PATH_PROGRAM, NULL) &&
           check_addresses(check) && kz_config_check_mirror(check, &options.cluster) &&
           kz_config_check_path(check, "messages", options.messages, KZ_PATH_SOCKET, NULL);
}

static int run(void)
{
    return kz_notifier_run(&options);
}

static int run_mail(void)
{
    return kz_mail_command_run(&options);
}

const struct kz_subcommand kz_messages_command = {"messages", init, check_consistency, check_files,
                                                  run};
const struct kz_subcommand kz_mail_command = {"mail", init_mail, NULL, NULL, run_mail};
