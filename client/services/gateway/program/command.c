/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the gateway's options, and the checks of these options and their files. */
#include "client/services/gateway/program/command.h"

#include "client/replay/proof/witnessed_checkpoint.h"
#include "client/services/gateway/http/cors.h"
#include "client/services/gateway/program/service.h"
#include "client/services/gateway/static_files.h"
#include "client/services/shared/options/config_check.h"
#include "log/files/private_keys.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* A witness is reported as silent after a day, which must allow several attempts. */
#define WITNESS_INTERVAL_MAX_S 21600

static struct kz_gateway_options options;

/* ---- The table ---- */

static enum kz_status parse_listener(const struct kz_option *option, const char *text,
                                     struct kz_error *error)
{
    if (kz_address_parse_listener(text, option->out, error) == KZ_OK) return KZ_OK;
    return kz_option_prefix_error(option->name, error);
}

static enum kz_status parse_networks(const struct kz_option *option, const char *text,
                                     struct kz_error *error)
{
    struct kz_ip_networks *networks = option->out;
    unsigned count = networks->count;
    const char *rest = kz_ip_networks_add(networks, text);

    if (rest == NULL && networks->count > count) return KZ_OK;
    if (networks->count == KZ_IP_NETWORKS_MAX)
        return kz_error_set(error, KZ_USAGE, "%s has more than %d values; combine them into ranges",
                            option->name, KZ_IP_NETWORKS_MAX);
    return kz_option_reject(option, rest == NULL ? text : rest,
                            "IP addresses or ranges without a port, such as 10.0.0.1, 10.0.0.0/24 "
                            "or 2001:db8::/64",
                            error);
}

static enum kz_status parse_witness(const struct kz_option *option, const char *text,
                                    struct kz_error *error)
{
    struct kz_witness_options *witnesses = option->out;
    size_t key_size = strcspn(text, " \t");
    const char *rest = text + key_size + strspn(text + key_size, " \t");
    size_t url_size = strcspn(rest, " \t");
    const char *interval = rest + url_size + strspn(rest + url_size, " \t");
    char url[KZ_OPTION_SIZE];

    if (*rest == '\0')
        return kz_option_reject(option, text, "a verifier key, a space and a URL, as one value",
                                error);
    if (kz_witness_keys_add(&witnesses->keys, text, key_size, error) != KZ_OK)
        return kz_option_prefix_error(option->name, error);
    if ((size_t)snprintf(url, sizeof url, "%.*s", (int)url_size, rest) >= sizeof url ||
        !kz_option_normalize_url(url))
        return kz_error_set(
            error, KZ_USAGE,
            "%s: after the key, give a URL such as https://witness.example.kz, not \"%.60s\"",
            option->name, rest);
    if (*interval != '\0' && !kz_number_parse(interval, strlen(interval), 0, WITNESS_INTERVAL_MAX_S,
                                              &witnesses->intervals_s[witnesses->keys.count - 1]))
        return kz_error_set(error, KZ_USAGE,
                            "%s: the interval after the URL must be 0 to %d seconds, not \"%.60s\"",
                            option->name, WITNESS_INTERVAL_MAX_S, interval);
    char *last_segment = strrchr(url, '/');
    if (strcmp(last_segment, "/add-checkpoint") == 0) *last_segment = '\0';
    memcpy(witnesses->urls[witnesses->keys.count - 1], url, sizeof url);
    return KZ_OK;
}

static struct kz_service_options *init(void)
{
    const struct kz_option table[] = {
        {"--listen", parse_listener, &options.listen, .default_value = "127.0.0.1:8080",
         .value_name = "ADDR:PORT",
         .help = "Address at which browsers or the reverse proxy connect"},
        {"--trusted-proxies", parse_networks, &options.trusted_proxies,
         .flags = KZ_OPTION_REPEATABLE, .value_name = "ADDR[/BITS],…",
         .help = "Reverse proxies that pass the client's address in X-Real-IP. The limits per "
                 "address then apply to that address. May be repeated"},
        {"--connections-per-address", kz_option_number, &options.connections_per_address, .min = 1,
         .max = KZ_HTTP_CONNECTIONS_MAX, .value_name = "N",
         .help = "Maximum number of connections from one IP address that uses no proxy (default: "
                 "256). If it is given, it also limits the event streams of one address behind a "
                 "proxy that --trusted-proxies lists"},
        KZ_CONNECTION_OPTION_ROWS(options.cluster, "portal"),
        {"--pages", KZ_OPTION_TEXT(options.pages), .value_name = "DIR",
         .help = "Directory with the portal's files. SIGHUP reloads them"},
        {"--contacts", KZ_OPTION_TEXT(options.contacts), .value_name = "FILE",
         .help = "JSON file with the addresses and telephone numbers of departments and "
                 "kindergartens. SIGHUP reloads it"},
        {"--pseudonyms", kz_option_socket, options.pseudonyms, .max = KZ_OPTION_SIZE,
         .value_name = "PATH", .help = "Unix socket of `kezek-gateway keys`"},
        {"--pseudonyms-a-day", kz_option_number, &options.pseudonyms_a_day, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .default_value = "100000", .value_name = "N",
         .help =
             "Rate limit for the pseudonyms that one administrator or partner may request per day"},
        {"--applications-an-hour", kz_option_number, &options.applications_an_hour, .min = 1,
         .max = KZ_OPTION_RATE_MAX, .default_value = "1000", .value_name = "N",
         .help = "Rate limit for new applications per hour from one IP address"},
        {"--population-program", KZ_OPTION_TEXT(options.population_program), .value_name = "FILE",
         .help = "Program that checks a child in the population register. It reads {iin, "
                 "birth_year} as JSON from standard input, and exits with 0 to confirm or 65 to "
                 "refuse"},
        {"--population-parent", kz_option_switch, &options.population_parent,
         .help = "Ask families for a parent's identity number, and pass it to that program as "
                 "parent_iin"},
        {"--population-timeout-ms", kz_option_number, &options.population_timeout_ms, .min = 100,
         .max = 20000, .default_value = "3000", .value_name = "MS",
         .help =
             "Milliseconds after which an application is accepted without that program's answer"},
        {"--population-refusals-an-hour", kz_option_number, &options.population_refusals_an_hour,
         .min = 1, .max = KZ_OPTION_RATE_MAX, .default_value = "60", .value_name = "N",
         .help = "Rate limit for that program's refusals per hour, for one IP address or partner"},
        {"--origins", KZ_OPTION_TEXT(options.origins), .flags = KZ_OPTION_REPEATABLE,
         .value_name = "SITE,…",
         .help = "Web sites whose pages may call the API (CORS), such as https://portal.example, "
                 "or * for all. May be repeated"},
        {"--log-key", KZ_OPTION_TEXT(options.log_key), .value_name = "FILE",
         .help = "Private key that signs checkpoints for witnesses. All gateways use the same one, "
                 "and it survives a restore"},
        {"--log-origin", KZ_OPTION_TEXT(options.log_origin), .flags = KZ_OPTION_VERBATIM,
         .value_name = "NAME",
         .help = "Permanent name under which witnesses know the ledger, such as kezek.example.kz"},
        {"--witness", parse_witness, &options.witnesses, .flags = KZ_OPTION_REPEATABLE,
         .value_name = "'VKEY URL [SECONDS]'",
         .help = "Verifier key and URL of a witness that cosigns checkpoints, and the shortest "
                 "interval between submissions to it, at most 21600. May be repeated up to 8 "
                 "times"},
        KZ_PROXY_OPTION_ROW(options.outbound_proxy),
        {"--messages", kz_option_socket, options.messages, .max = KZ_OPTION_SIZE,
         .value_name = "PATH", .help = "Unix socket of `kezek-gateway messages`"},
        {"--open-entries", kz_option_switch, &options.open_entries,
         .help = "Serve /tile/entries/ to everybody"},
        {"--demo", kz_option_switch, &options.demo,
         .help = "Let every visitor try the staff pages. Allowed only on a loopback address"},
        {"--demo-key", KZ_OPTION_TEXT(options.demo_key), .value_name = "FILE",
         .help = "Private key of an administrator, for --demo"},
        {"--demo-clock-file", KZ_OPTION_TEXT(options.demo_clock_file), .value_name = "FILE",
         .help = "File to which --demo writes the time that a visitor asks for"},
    };

    kz_service_options_init(&options.common, table, sizeof table / sizeof table[0], true);
    return &options.common;
}

/* ---- Consistency ---- */

static enum kz_status check_log(struct kz_error *error)
{
    const char *origin = options.log_origin;

    if (options.log_key[0] == '\0' && origin[0] == '\0') {
        if (options.witnesses.keys.count == 0) return KZ_OK;
        return kz_error_set(error, KZ_USAGE, "--witness needs --log-key and --log-origin");
    }
    if (options.log_key[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "--log-origin needs --log-key");
    if (origin[0] == '\0') return kz_error_set(error, KZ_USAGE, "--log-key needs --log-origin");
    const char *last_segment = strrchr(origin, '/');
    if (last_segment != NULL && strncmp(last_segment, "/restart-", 9) == 0 &&
        kz_origin_last_kept(origin) == 0)
        return kz_error_set(error, KZ_USAGE,
                            "--log-origin: \"/restart-\" must be followed by the number of the "
                            "last entry that the restore kept, not \"%.60s\"",
                            last_segment + 9);
    if (kz_key_name_is_valid(origin, strlen(origin))) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "--log-origin must have at most %d ASCII characters, without spaces, plus "
                        "signs, quotation marks or backslashes, not \"%.60s\"",
                        KZ_KEY_NAME_SIZE_MAX, origin);
}

static enum kz_status check_consistency(struct kz_error *error)
{
    if (!options.demo && (options.demo_key[0] != '\0' || options.demo_clock_file[0] != '\0'))
        return kz_error_set(error, KZ_USAGE, "--demo-key and --demo-clock-file need --demo");
    if (options.demo && !kz_address_is_loopback(&options.listen))
        return kz_error_set(error, KZ_USAGE, "--demo needs a loopback address in --listen, not %s",
                            options.listen.text);
    if (kz_private_keys_protect(options.demo_clock_file, error) != KZ_OK)
        return kz_option_prefix_error("--demo-clock-file", error);

    const char *program = options.population_program;
    if (options.population_parent && program[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "--population-parent needs --population-program");
    if (program[0] != '\0' && program[0] != '/')
        return kz_error_set(error, KZ_USAGE,
                            "--population-program must be an absolute path, not \"%.60s\"",
                            program);
    if (program[0] != '\0' && access(program, X_OK) != 0)
        return kz_error_set(error, KZ_USAGE, "--population-program: cannot run %s: %s", program,
                            strerror(errno));

    const char *expected = kz_cors_validate(options.origins);
    if (expected == NULL) return check_log(error);
    return kz_error_set(error, KZ_USAGE, "--origins must be %s, not \"%.60s\"", expected,
                        options.origins);
}

/* ---- Files ---- */

static enum kz_status read_log_key(const char *path, struct kz_error *error)
{
    struct kz_key *key = NULL;
    enum kz_status status = kz_log_key_read(path, &key, error);

    kz_key_destroy(key);
    return status;
}

static enum kz_status read_pages(const char *path, struct kz_error *error)
{
    struct kz_files *pages = NULL;
    enum kz_status status = kz_files_open(path, &pages, error);

    kz_files_close(pages);
    return status;
}

static bool check_log_key(const struct kz_config_check *check)
{
    const char *path = options.log_key;

    if (path[0] != '\0' && access(path, F_OK) != 0 && errno == ENOENT)
        return kz_config_check_accept(check, "log-key", read_log_key(path, check->error));
    return kz_config_check_path(check, "log-key", path, KZ_PATH_KEY, read_log_key);
}

static bool check_files(struct kz_config_check *check)
{
    return kz_config_check_begin(check, "kezek-gateway", options.common.config,
                                 options.cluster.data) &&
           kz_config_check_path(check, "pages", options.pages, KZ_PATH_INPUT, read_pages) &&
           kz_config_check_path(check, "contacts", options.contacts, KZ_PATH_INPUT,
                                kz_config_check_contacts) &&
           kz_config_check_path(check, "population-program", options.population_program,
                                KZ_PATH_PROGRAM, NULL) &&
           kz_config_check_path(check, "demo-key", options.demo_key, KZ_PATH_KEY,
                                kz_config_check_key) &&
           check_log_key(check) && kz_config_check_mirror(check, &options.cluster);
}

static int run(void)
{
    return kz_serve(&options);
}

const struct kz_subcommand kz_gateway_command = {"", init, check_consistency, check_files, run};
