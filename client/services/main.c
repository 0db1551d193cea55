/* SPDX-License-Identifier: Apache-2.0 */
/* The entry point of kezek-gateway. It runs the HTTP server, the pseudonym server (subcommand
 * `keys`) or the notifier (subcommand `messages`), or sends one e-mail (`mail`). The subcommand
 * `trial DIR` is internal: the HTTP server starts it as a child process to run a what-if
 * simulation. */
#include "client/common/crypto/program_start.h"
#include "client/common/process/version.h"
#include "client/services/gateway/program/command.h"
#include "client/services/gateway/whatif/process.h"
#include "client/services/notifier/command.h"
#include "client/services/pseudonyms/command.h"
#include "client/services/shared/options/config_check.h"
#include "log/files/standard_streams.h"

#include <stdio.h>
#include <string.h>

/* The first one runs if the command line names no other. */
static const struct kz_subcommand *const commands[] = {&kz_gateway_command, &kz_keys_command,
                                                       &kz_messages_command, &kz_mail_command};

#define COMMAND_COUNT (sizeof commands / sizeof commands[0])

static void print_help(FILE *out)
{
    (void)fprintf(out, "kezek-gateway %s: the HTTP gateway of a Kezek cluster\n\n", kz_version());
    (void)fputs(
        "usage: kezek-gateway --cluster-file FILE --key FILE --data DIR --pages DIR --pseudonyms "
        "PATH\n"
        "       kezek-gateway keys --pseudonyms PATH --pseudonym-keys FILE\n"
        "       kezek-gateway keys --generate|--fingerprint --pseudonym-keys FILE\n"
        "       kezek-gateway messages --cluster-file FILE --key FILE --data DIR --messages PATH\n"
        "                              --addresses DIR --portal URL\n"
        "       kezek-gateway mail --mail-server URL --mail-from ADDRESS --to ADDRESS [--subject "
        "TEXT]\n"
        "       kezek-gateway trial DIR\n\n"
        "Without a subcommand, the gateway serves the portal and the HTTP API. `keys` converts "
        "children's\n"
        "identity numbers to pseudonyms. `messages` sends notifications to families. Each runs as "
        "a separate\n"
        "process, so that an attacker who takes over the HTTP server gets neither the pseudonym "
        "keys nor the\n"
        "stored notification addresses. `mail` sends one e-mail in the same way as `messages`.\n",
        out);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        (void)fprintf(out, "\noptions%s%s:\n", i == 0 ? "" : " of ", commands[i]->name);
        kz_option_parser_print_help(&commands[i]->init()->parser, out);
    }
    (void)fputs("\nargument of trial:\n", out);
    kz_option_print_help(
        "DIR", "",
        "Directory with a ledger, on which the policy that is read as JSON from standard input is "
        "simulated. The gateway runs this for the settings page.",
        KZ_HELP_WIDTH, out);
    (void)fputs(
        "\nexit codes: 0 after SIGTERM, 1 after a failure, 2 for invalid options. `mail` exits "
        "with 65 if\n"
        "the recipient does not exist, 75 if the provider's daily limit is used up, and 77 if\n"
        "the login is refused\n",
        out);
}

/* Reports an error in the options or their files. Exit code 2 means that they are invalid, and
 * systemd then does not restart the service. An I/O error exits with 1 instead, so that the service
 * is restarted. */
static int refuse(const struct kz_error *error)
{
    (void)fprintf(stderr, "kezek-gateway: %s\n", error->text);
    return error->status == KZ_IO ? 1 : 2;
}

static int run(int argc, char **argv)
{
    const struct kz_subcommand *command = commands[0];
    struct kz_error error = {.text = ""};
    bool is_trial = argc == 3 && strcmp(argv[1], "trial") == 0;

    if (is_trial && strcmp(argv[2], "--help") != 0) return kz_whatif_process_run(argv[2]);
    for (size_t i = 1; i < COMMAND_COUNT && argc > 1; i++)
        if (strcmp(argv[1], commands[i]->name) == 0) command = commands[i];
    int skipped = command == commands[0] && !is_trial ? 1 : 2;
    struct kz_service_options *options = command->init();

    if (kz_service_options_read(options, argc - skipped, argv + skipped, &error) != KZ_OK)
        return refuse(&error);
    if (options->help) {
        print_help(stdout);
        return 0;
    }
    if (options->version) {
        (void)printf("kezek-gateway %s\n", kz_version());
        return 0;
    }
    if ((command->check_consistency != NULL && command->check_consistency(&error) != KZ_OK) ||
        (options->check_config &&
         !command->check_files(&(struct kz_config_check){.error = &error}))) {
        kz_service_options_locate(options, &error);
        return refuse(&error);
    }
    return options->check_config ? 0 : command->run();
}

int main(int argc, char **argv)
{
    kz_streams_ensure_open();
    if (!kz_crypto_start("kezek-gateway", KZ_CRYPTO_TLS)) return 1;
    return kz_streams_finish("kezek-gateway", run(argc, argv));
}
