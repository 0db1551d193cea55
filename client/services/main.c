/* SPDX-License-Identifier: Apache-2.0 */
/* The entry point of kezek-gateway. It runs the HTTP server, the pseudonym server (subcommand
 * `keys`) or the notifier (subcommand `messages`), or sends one e-mail (`mail`). The subcommand
 * `trial DIR` is internal: the HTTP server starts it as a child process to run a what-if
 * simulation. */
#include "client/common/crypto/program_start.h"
#include "client/common/process/version.h"
#include "client/services/gateway/program/config_check.h"
#include "client/services/gateway/program/service.h"
#include "client/services/gateway/whatif/process.h"
#include "client/services/notifier/mail_command.h"
#include "client/services/notifier/process.h"
#include "client/services/pseudonyms/key_file.h"
#include "client/services/pseudonyms/server.h"
#include "log/files/standard_streams.h"

#include <stdio.h>
#include <string.h>

static enum kz_status print_fingerprint(const char *path, struct kz_error *error)
{
    static struct kz_key_file keys;
    char text[KZ_FINGERPRINT_TEXT_SIZE + 1];
    enum kz_status status = kz_key_file_read(path, &keys, error);

    if (status == KZ_OK) (void)puts(kz_fingerprint_format(&keys.fingerprint, text));
    return status;
}

static int run_keys(const struct kz_gateway_options *options)
{
    const char *path = options->pseudonym_keys;
    struct kz_error error = {.text = ""};

    if (!options->generate && !options->fingerprint)
        return kz_pseudonym_server_run(options->pseudonyms, path,
                                       (uint32_t)options->pseudonym_rate);
    if ((options->generate ? kz_key_file_generate(path, &error)
                           : print_fingerprint(path, &error)) == KZ_OK)
        return 0;
    (void)fprintf(stderr, "kezek-gateway: %s\n", error.text);
    return 1;
}

static enum kz_gateway_command read_command(int argc, char *const *argv)
{
    if (argc > 1 && strcmp(argv[1], "keys") == 0) return KZ_COMMAND_KEYS;
    if (argc > 1 && strcmp(argv[1], "messages") == 0) return KZ_COMMAND_MESSAGES;
    if (argc > 1 && strcmp(argv[1], "mail") == 0) return KZ_COMMAND_MAIL;
    return KZ_COMMAND_SERVE;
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
    static struct kz_gateway_options options;
    struct kz_error error = {.text = ""};
    enum kz_gateway_command command = read_command(argc, argv);
    bool is_trial = argc == 3 && strcmp(argv[1], "trial") == 0;
    if (is_trial && strcmp(argv[2], "--help") != 0) return kz_whatif_process_run(argv[2]);
    int skipped = command == KZ_COMMAND_SERVE && !is_trial ? 1 : 2;

    if (kz_gateway_options_read(argc - skipped, argv + skipped, command, &options, &error) != KZ_OK)
        return refuse(&error);
    if (options.help) {
        kz_gateway_options_print_help(stdout);
        return 0;
    }
    if (options.version) {
        (void)printf("kezek-gateway %s\n", kz_version());
        return 0;
    }
    if (command == KZ_COMMAND_MAIL) return kz_mail_command_run(&options);
    if (options.check_config)
        return kz_config_check(command, &options, &error) == KZ_OK ? 0 : refuse(&error);
    if (command == KZ_COMMAND_KEYS) return run_keys(&options);
    return command == KZ_COMMAND_MESSAGES ? kz_notifier_run(&options) : kz_serve(&options);
}

int main(int argc, char **argv)
{
    kz_streams_ensure_open();
    if (!kz_crypto_start("kezek-gateway", KZ_CRYPTO_TLS)) return 1;
    return kz_streams_finish("kezek-gateway", run(argc, argv));
}
