/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the pseudonym server's options, and the checks of these options and their files. */
#include "client/services/pseudonyms/command.h"

#include "client/services/pseudonyms/key_file.h"
#include "client/services/pseudonyms/server.h"
#include "client/services/shared/options/config_check.h"

#include <string.h>

static struct {
    struct kz_service_options common;
    char pseudonyms[KZ_OPTION_SIZE];
    char pseudonym_keys[KZ_OPTION_SIZE];
    uint64_t pseudonym_rate;
    bool generate;
    bool fingerprint;
} options;

static struct kz_service_options *init(void)
{
    const struct kz_option table[] = {
        {"--pseudonyms", kz_option_own_socket, options.pseudonyms, .max = KZ_OPTION_SIZE,
         .value_name = "PATH", .help = "Unix socket to listen on"},
        {"--pseudonym-keys", KZ_OPTION_TEXT(options.pseudonym_keys), .flags = KZ_OPTION_REQUIRED,
         .value_name = "FILE",
         .help = "File with a secret key for each year of birth. If it is missing, it is generated "
                 "only for a ledger that has neither an application nor a fingerprint of other "
                 "keys"},
        {"--generate", kz_option_switch, &options.generate, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Create the key file and exit. An existing file is never overwritten"},
        {"--fingerprint", kz_option_switch, &options.fingerprint,
         .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Print the key file's fingerprint, for `kezek pseudonyms accept`, and exit"},
        {"--pseudonym-rate", kz_option_number, &options.pseudonym_rate, .min = 1, .max = 10000,
         .default_value = "2", .value_name = "N",
         .help = "Rate limit for pseudonyms per second, with a burst of 100,000"},
    };

    kz_service_options_init(&options.common, table, sizeof table / sizeof table[0], true);
    return &options.common;
}

static enum kz_status check_consistency(struct kz_error *error)
{
    if (options.generate && options.fingerprint)
        return kz_error_set(error, KZ_USAGE, "give either --generate or --fingerprint, not both");
    if (options.generate || options.fingerprint || options.pseudonyms[0] != '\0') return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "--pseudonyms is missing; see `kezek-gateway --help`");
}

static enum kz_status read_pseudonym_keys(const char *path, struct kz_error *error)
{
    static struct kz_key_file keys;
    enum kz_status status = kz_key_file_read(path, &keys, error);

    explicit_bzero(&keys, sizeof keys);
    return status;
}

static bool check_files(struct kz_config_check *check)
{
    return kz_config_check_begin(check, "kezek-pseudonyms", options.common.config,
                                 options.pseudonym_keys) &&
           kz_config_check_path(check, "pseudonym-keys", options.pseudonym_keys, KZ_PATH_KEY,
                                read_pseudonym_keys) &&
           kz_config_check_path(check, "pseudonyms", options.pseudonyms, KZ_PATH_SOCKET, NULL);
}

static enum kz_status print_fingerprint(const char *path, struct kz_error *error)
{
    static struct kz_key_file keys;
    char text[KZ_FINGERPRINT_TEXT_SIZE + 1];
    enum kz_status status = kz_key_file_read(path, &keys, error);

    if (status == KZ_OK) (void)puts(kz_fingerprint_format(&keys.fingerprint, text));
    return status;
}

static int run(void)
{
    const char *path = options.pseudonym_keys;
    struct kz_error error = {.text = ""};

    if (!options.generate && !options.fingerprint)
        return kz_pseudonym_server_run(options.pseudonyms, path, (uint32_t)options.pseudonym_rate);
    if ((options.generate ? kz_key_file_generate(path, &error) : print_fingerprint(path, &error)) ==
        KZ_OK)
        return 0;
    (void)fprintf(stderr, "kezek-gateway: %s\n", error.text);
    return 1;
}

const struct kz_subcommand kz_keys_command = {"keys", init, check_consistency, check_files, run};
