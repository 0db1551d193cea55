/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the options that several subcommands have, and reads the configuration file. */
#include "client/services/shared/options/service_options.h"

#include "client/services/shared/curl_transfers.h"
#include "statemachine/base/assert.h"

#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>

/* ---- Values ---- */

/* A path that does not fit a socket's address would be truncated silently. */
enum kz_status kz_option_socket(const struct kz_option *option, const char *text,
                                struct kz_error *error)
{
    struct sockaddr_un address;

    if (strlen(text) < sizeof address.sun_path) return kz_option_text_copy(option, text, error);
    return kz_error_set(error, KZ_USAGE,
                        "%s: a socket's path may have at most %zu bytes, but this one has %zu; "
                        "choose a shorter or a relative path",
                        option->name, sizeof address.sun_path - 1, strlen(text));
}

enum kz_status kz_option_own_socket(const struct kz_option *option, const char *text,
                                    struct kz_error *error)
{
    struct stat file;

    if (lstat(text, &file) != 0 || S_ISSOCK(file.st_mode))
        return kz_option_socket(option, text, error);
    return kz_error_set(error, KZ_USAGE, "%s: %s exists and is not a socket; correct the path",
                        option->name, text);
}

/* The error does not repeat the value, which may contain a password. */
enum kz_status kz_option_proxy(const struct kz_option *option, const char *text,
                               struct kz_error *error)
{
    if (strlen(text) >= KZ_OPTION_SIZE || !kz_transfers_is_proxy_url(text))
        return kz_error_set(error, KZ_USAGE,
                            "%s must be http://HOST:PORT or http://NAME:PASSWORD@HOST:PORT; "
                            "percent-encode special characters in the login, such as %%40 for @",
                            option->name);
    (void)snprintf(option->out, KZ_OPTION_SIZE, "%s", text);
    return KZ_OK;
}

bool kz_option_normalize_url(char *url)
{
    size_t size = strlen(url);

    if (size > 0 && url[size - 1] == '/') url[--size] = '\0';
    if (strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) return false;
    for (const char *c = url; *c != '\0'; c++)
        if (*c <= ' ' || *c > '~' || strchr("\"<>#?", *c) != NULL) return false;
    return size > 8;
}

const char *kz_option_or_null(const char *text)
{
    return text[0] == '\0' ? NULL : text;
}

struct kezek_options kz_connection_client_options(const struct kz_connection_options *options)
{
    return (struct kezek_options){
        .size = sizeof(struct kezek_options),
        .endpoints = kz_option_or_null(options->endpoints),
        .cluster_file = kz_option_or_null(options->cluster_file),
        .key_file = kz_option_or_null(options->key),
    };
}

struct kz_mirror_options kz_connection_mirror_options(const struct kz_connection_options *options)
{
    const struct kezek_options client = kz_connection_client_options(options);
    return (struct kz_mirror_options){
        .data = options->data,
        .cluster_file = client.cluster_file,
        .endpoints = client.endpoints,
        .key_file = client.key_file,
    };
}

/* ---- Reading ---- */

void kz_service_options_init(struct kz_service_options *options, const struct kz_option *table,
                             size_t count, bool has_config)
{
    enum { SERVICE = 1 };
    const struct kz_option common[] = {
        {"--config", KZ_OPTION_TEXT(options->config), .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .value_name = "FILE", .commands = SERVICE,
         .help = "Read further options from FILE. The command line overrides the file"},
        {"--check-config", kz_option_switch, &options->check_config, .commands = SERVICE,
         .help = "Validate the options and the files that they name, and exit"},
        {"--help", kz_option_switch, &options->help, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Print this help and exit"},
        {"--version", kz_option_switch, &options->version, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Print the version and exit"},
    };
    struct kz_option rows[KZ_OPTIONS_MAX];
    size_t total = count + sizeof common / sizeof common[0];

    KZ_ASSERT(total <= KZ_OPTIONS_MAX);
    memcpy(rows, table, count * sizeof *table);
    memcpy(rows + count, common, sizeof common);
    kz_option_parser_init(&options->parser, "kezek-gateway --help", rows, total,
                          has_config ? SERVICE : 0);
}

static enum kz_status on_setting(void *parser, const struct kz_config_setting *setting,
                                 struct kz_error *error)
{
    if (setting->section[0] == '\0') return kz_option_parser_read_setting(parser, setting, error);
    return kz_error_set(error, KZ_USAGE, "unknown section [%.60s]; this file has no sections",
                        setting->section);
}

enum kz_status kz_service_options_read(struct kz_service_options *options, int argc,
                                       char *const *argv, struct kz_error *error)
{
    struct kz_option_parser *parser = &options->parser;
    enum kz_status status = kz_option_parser_read_arguments(parser, argc, argv, error);

    if (status != KZ_OK || options->help || options->version) return status;
    if (options->config[0] != '\0')
        status = kz_config_file_read(options->config, on_setting, parser, error);
    return status == KZ_OK ? kz_option_parser_check_required(parser, error) : status;
}

void kz_service_options_locate(const struct kz_service_options *options, struct kz_error *error)
{
    enum kz_status status = error->status;
    const char *key = error->text + strspn(error->text, "-");
    unsigned line = kz_option_parser_line(&options->parser, key, strcspn(key, ": "));

    if (line != 0) (void)kz_config_file_locate(options->config, line, error);
    error->status = status;
}
