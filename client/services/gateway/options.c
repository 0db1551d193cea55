/* SPDX-License-Identifier: Apache-2.0 */
/* The table of kezek-gateway's options, the checks of their consistency, and their conversion to
 * the options of libkezek and of the mirror. */
#include "client/services/gateway/options.h"

#include "client/common/process/version.h"
#include "client/replay/proof/witnessed_checkpoint.h"
#include "client/services/gateway/http/cors.h"
#include "client/services/shared/curl_transfers.h"
#include "log/files/private_keys.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define RATE_LIMIT_MAX 100000000
/* A witness is reported as silent after a day, which must allow several attempts. */
#define WITNESS_INTERVAL_MAX_S 21600

/* Bit flags that specify which subcommands accept an option. */
enum {
    SERVE = 1 << KZ_COMMAND_SERVE,
    KEYS = 1 << KZ_COMMAND_KEYS,
    MESSAGES = 1 << KZ_COMMAND_MESSAGES,
    MAIL = 1 << KZ_COMMAND_MAIL,
};

/* Expands to the initializers of struct kz_option for a string option that is stored in
 * `options->member`: the parse function, the destination buffer, and the size of that buffer. */
#define TEXT(member) kz_option_text_copy, options->member, .max = sizeof options->member
/* The same for the path of another process's Unix socket, and for that of a socket to create. */
#define SOCKET(member)     parse_socket_path, options->member, .max = sizeof options->member
#define OWN_SOCKET(member) parse_own_socket, options->member, .max = sizeof options->member

/* A path that does not fit a socket's address would be truncated silently. */
static enum kz_status parse_socket_path(const struct kz_option *option, const char *text,
                                        struct kz_error *error)
{
    struct sockaddr_un address;

    if (strlen(text) < sizeof address.sun_path) return kz_option_text_copy(option, text, error);
    return kz_error_set(error, KZ_USAGE,
                        "%s: a socket's path may have at most %zu bytes, but this one has %zu; "
                        "choose a shorter or a relative path",
                        option->name, sizeof address.sun_path - 1, strlen(text));
}

static enum kz_status parse_own_socket(const struct kz_option *option, const char *text,
                                       struct kz_error *error)
{
    struct stat file;

    if (lstat(text, &file) != 0 || S_ISSOCK(file.st_mode))
        return parse_socket_path(option, text, error);
    return kz_error_set(error, KZ_USAGE, "%s: %s exists and is not a socket; correct the path",
                        option->name, text);
}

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

/* Removes a trailing slash from URL. Returns true if it is an HTTP or HTTPS URL that can be used in
 * a link without escaping. */
static bool normalize_url(char *url)
{
    size_t size = strlen(url);

    if (size > 0 && url[size - 1] == '/') url[--size] = '\0';
    if (strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) return false;
    for (const char *c = url; *c != '\0'; c++)
        if (*c <= ' ' || *c > '~' || strchr("\"<>#?", *c) != NULL) return false;
    return size > 8;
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
        !normalize_url(url))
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

/* The error does not repeat the value, which may contain a password. */
static enum kz_status parse_proxy(const struct kz_option *option, const char *text,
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

/* Sets OPTIONS to the defaults of COMMAND, and prepares PARSER to change them. */
static void init_parser(struct kz_option_parser *parser, enum kz_gateway_command command,
                        struct kz_gateway_options *options)
{
    const struct kz_option table[] = {
        {"--listen", parse_listener, &options->listen, .commands = SERVE,
         .default_value = "127.0.0.1:8080", .value_name = "ADDR:PORT",
         .help = "Address at which browsers or the reverse proxy connect"},
        {"--trusted-proxies", parse_networks, &options->trusted_proxies,
         .flags = KZ_OPTION_REPEATABLE, .commands = SERVE, .value_name = "ADDR[/BITS],…",
         .help = "Reverse proxies that pass the client's address in X-Real-IP. The limits per "
                 "address then apply to that address. May be repeated"},
        {"--connections-per-address", kz_option_number, &options->connections_per_address, .min = 1,
         .max = KZ_HTTP_CONNECTIONS_MAX, .commands = SERVE, .value_name = "N",
         .help = "Maximum number of connections from one IP address that uses no proxy (default: "
                 "256). If it is given, it also limits the event streams of one address behind a "
                 "proxy that --trusted-proxies lists"},
        {"--cluster-file", TEXT(cluster_file), .commands = SERVE | MESSAGES, .value_name = "FILE",
         .help = "Addresses and keys of the nodes, from `kezek cluster describe`"},
        {"--endpoints", TEXT(endpoints), .commands = SERVE | MESSAGES, .value_name = "HOST:PORT,…",
         .help = "Addresses of the nodes, without their keys"},
        {"--key", TEXT(key), .flags = KZ_OPTION_REQUIRED, .commands = SERVE, .value_name = "FILE",
         .help = "Private key of an actor with the role `portal`"},
        {"--key", TEXT(key), .flags = KZ_OPTION_REQUIRED, .commands = MESSAGES,
         .value_name = "FILE", .help = "Private key of an actor with the role `auditor`"},
        {"--data", TEXT(data), .flags = KZ_OPTION_REQUIRED, .commands = SERVE | MESSAGES,
         .value_name = "DIR", .help = "Directory for this process's mirror of the ledger"},
        {"--pages", TEXT(pages), .commands = SERVE, .value_name = "DIR",
         .help = "Directory with the portal's files. SIGHUP reloads them"},
        {"--contacts", TEXT(contacts), .commands = SERVE, .value_name = "FILE",
         .help = "JSON file with the addresses and telephone numbers of departments and "
                 "kindergartens. SIGHUP reloads it"},
        {"--contacts", TEXT(contacts), .commands = MESSAGES, .value_name = "FILE",
         .help = "The gateway's contacts file, for kindergartens' addresses in e-mails. It is read "
                 "at the start"},
        {"--pseudonyms", SOCKET(pseudonyms), .commands = SERVE, .value_name = "PATH",
         .help = "Unix socket of `kezek-gateway keys`"},
        {"--pseudonyms", OWN_SOCKET(pseudonyms), .commands = KEYS, .value_name = "PATH",
         .help = "Unix socket to listen on"},
        {"--pseudonyms-a-day", kz_option_number, &options->pseudonyms_a_day, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = SERVE, .default_value = "100000", .value_name = "N",
         .help =
             "Rate limit for the pseudonyms that one administrator or partner may request per day"},
        {"--applications-an-hour", kz_option_number, &options->applications_an_hour, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = SERVE, .default_value = "1000", .value_name = "N",
         .help = "Rate limit for new applications per hour from one IP address"},
        {"--population-program", TEXT(population_program), .commands = SERVE, .value_name = "FILE",
         .help = "Program that checks a child in the population register. It reads {iin, "
                 "birth_year} as JSON from standard input, and exits with 0 to confirm or 65 to "
                 "refuse"},
        {"--population-parent", kz_option_switch, &options->population_parent, .commands = SERVE,
         .help = "Ask families for a parent's identity number, and pass it to that program as "
                 "parent_iin"},
        {"--population-timeout-ms", kz_option_number, &options->population_timeout_ms, .min = 100,
         .max = 20000, .commands = SERVE, .default_value = "3000", .value_name = "MS",
         .help =
             "Milliseconds after which an application is accepted without that program's answer"},
        {"--population-refusals-an-hour", kz_option_number, &options->population_refusals_an_hour,
         .min = 1, .max = RATE_LIMIT_MAX, .commands = SERVE, .default_value = "60",
         .value_name = "N",
         .help = "Rate limit for that program's refusals per hour, for one IP address or partner"},
        {"--origins", TEXT(origins), .flags = KZ_OPTION_REPEATABLE, .commands = SERVE,
         .value_name = "SITE,…",
         .help = "Web sites whose pages may call the API (CORS), such as https://portal.example, "
                 "or * for all. May be repeated"},
        {"--log-key", TEXT(log_key), .commands = SERVE, .value_name = "FILE",
         .help = "Private key that signs checkpoints for witnesses. All gateways use the same one, "
                 "and it survives a restore"},
        {"--log-origin", TEXT(log_origin), .flags = KZ_OPTION_VERBATIM, .commands = SERVE,
         .value_name = "NAME",
         .help = "Permanent name under which witnesses know the ledger, such as kezek.example.kz"},
        {"--witness", parse_witness, &options->witnesses, .flags = KZ_OPTION_REPEATABLE,
         .commands = SERVE, .value_name = "'VKEY URL [SECONDS]'",
         .help = "Verifier key and URL of a witness that cosigns checkpoints, and the shortest "
                 "interval between submissions to it, at most 21600. May be repeated up to 8 "
                 "times"},
        {"--outbound-proxy", parse_proxy, options->outbound_proxy, .commands = SERVE | MESSAGES,
         .value_name = "URL",
         .help = "HTTP proxy for witnesses and Web Push, as http://[NAME:PASSWORD@]HOST:PORT. "
                 "E-mail and your own programs do not use it"},
        {"--pseudonym-keys", TEXT(pseudonym_keys), .flags = KZ_OPTION_REQUIRED, .commands = KEYS,
         .value_name = "FILE",
         .help = "File with a secret key for each year of birth. If it is missing, it is generated "
                 "only for a ledger that has neither an application nor a fingerprint of other "
                 "keys"},
        {"--generate", kz_option_switch, &options->generate, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .commands = KEYS,
         .help = "Create the key file and exit. An existing file is never overwritten"},
        {"--fingerprint", kz_option_switch, &options->fingerprint,
         .flags = KZ_OPTION_COMMAND_LINE_ONLY, .commands = KEYS,
         .help = "Print the key file's fingerprint, for `kezek pseudonyms accept`, and exit"},
        {"--pseudonym-rate", kz_option_number, &options->pseudonym_rate, .min = 1, .max = 10000,
         .commands = KEYS, .default_value = "2", .value_name = "N",
         .help = "Rate limit for pseudonyms per second, with a burst of 100,000"},
        {"--messages", SOCKET(messages), .commands = SERVE, .value_name = "PATH",
         .help = "Unix socket of `kezek-gateway messages`"},
        {"--messages", OWN_SOCKET(messages), .flags = KZ_OPTION_REQUIRED, .commands = MESSAGES,
         .value_name = "PATH", .help = "Unix socket to listen on"},
        {"--addresses", TEXT(addresses), .flags = KZ_OPTION_REQUIRED, .commands = MESSAGES,
         .value_name = "DIR", .help = "Directory that stores families' notification addresses"},
        {"--portal", TEXT(portal), .flags = KZ_OPTION_REQUIRED, .commands = MESSAGES,
         .value_name = "URL", .help = "Public URL of the portal, for the links in notifications"},
        {"--program", TEXT(program), .commands = MESSAGES, .value_name = "FILE",
         .help = "Program that sends one notification, for example as an SMS. It reads {to, "
                 "language, text} as JSON from standard input"},
        {"--mail-server", TEXT(mail_server), .commands = MESSAGES | MAIL, .value_name = "URL",
         .help = "Mail server, as smtp://HOST[:PORT] or smtps://HOST[:PORT]"},
        {"--mail-from", TEXT(mail_from), .commands = MESSAGES | MAIL, .value_name = "ADDRESS",
         .help = "Sender address of e-mail notifications"},
        {"--mail-login", TEXT(mail_login), .commands = MESSAGES | MAIL, .value_name = "FILE",
         .help = "File that contains NAME:PASSWORD for the mail server"},
        {"--mail-helo", TEXT(mail_helo), .commands = MESSAGES | MAIL, .value_name = "HOST",
         .help = "Full host name or IP address that is sent to the mail server in EHLO (default: "
                 "the portal's host)"},
        {"--mail-per-minute", kz_option_number, &options->mail_per_minute, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = MESSAGES, .value_name = "N",
         .help = "Maximum number of e-mails in any minute (default: no limit)"},
        {"--mail-per-day", kz_option_number, &options->mail_per_day, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = MESSAGES, .value_name = "N",
         .help = "Maximum number of e-mails in any 24 hours (default: no limit). Half is kept for "
                 "turns and deadlines"},
        {"--program-per-minute", kz_option_number, &options->program_per_minute, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = MESSAGES, .value_name = "N",
         .help = "Maximum number of messages through --program in any minute (default: no limit)"},
        {"--program-per-day", kz_option_number, &options->program_per_day, .min = 1,
         .max = RATE_LIMIT_MAX, .commands = MESSAGES, .value_name = "N",
         .help = "Maximum number of messages through --program in any 24 hours (default: no "
                 "limit). Half is kept for turns and deadlines"},
        {"--portal", TEXT(portal), .commands = MAIL, .value_name = "URL",
         .help = "Public URL of the portal, for the default of --mail-helo"},
        {"--to", TEXT(to), .flags = KZ_OPTION_REQUIRED, .commands = MAIL, .value_name = "ADDRESS",
         .help = "Recipient of the e-mail"},
        {"--subject", TEXT(subject), .flags = KZ_OPTION_VERBATIM, .commands = MAIL,
         .value_name = "TEXT",
         .help = "Subject of the e-mail, whose text is read from standard input. Without it, the "
                 "login, the sender and the recipient are tested, and nothing is sent"},
        {"--push-services", TEXT(push_services), .commands = MESSAGES, .value_name = "HOST,…",
         .help = "Web Push services to which notifications may be sent, as host names or as "
                 "*.DOMAIN. No other host is contacted"},
        {"--push-test", TEXT(push_test), .commands = MESSAGES, .value_name = "HOST:PORT,FILE",
         .help = "For tests: a Web Push service on this machine, and its certificate"},
        {"--open-entries", kz_option_switch, &options->open_entries, .commands = SERVE,
         .help = "Serve /tile/entries/ to everybody"},
        {"--demo", kz_option_switch, &options->demo, .commands = SERVE,
         .help = "Let every visitor try the staff pages. Allowed only on a loopback address"},
        {"--demo-key", TEXT(demo_key), .commands = SERVE, .value_name = "FILE",
         .help = "Private key of an administrator, for --demo"},
        {"--demo-clock-file", TEXT(demo_clock_file), .commands = SERVE, .value_name = "FILE",
         .help = "File to which --demo writes the time that a visitor asks for"},
        {"--config", TEXT(config), .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .commands = SERVE | KEYS | MESSAGES, .value_name = "FILE",
         .help = "Read further options from FILE. The command line overrides the file"},
        {"--check-config", kz_option_switch, &options->check_config,
         .commands = SERVE | KEYS | MESSAGES,
         .help = "Validate the options and the files that they name, and exit"},
        {"--help", kz_option_switch, &options->help, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Print this help and exit"},
        {"--version", kz_option_switch, &options->version, .flags = KZ_OPTION_COMMAND_LINE_ONLY,
         .help = "Print the version and exit"},
    };

    memset(options, 0, sizeof *options);
    kz_option_parser_init(parser, "kezek-gateway --help", table, sizeof table / sizeof table[0],
                          1U << command);
}

static enum kz_status on_setting(void *parser, const struct kz_config_setting *setting,
                                 struct kz_error *error)
{
    if (setting->section[0] == '\0') return kz_option_parser_read_setting(parser, setting, error);
    return kz_error_set(error, KZ_USAGE, "unknown section [%.60s]; this file has no sections",
                        setting->section);
}

/* ---- Consistency ---- */

static enum kz_status check_log(const struct kz_gateway_options *options, struct kz_error *error)
{
    const char *origin = options->log_origin;

    if (options->log_key[0] == '\0' && origin[0] == '\0') {
        if (options->witnesses.keys.count == 0) return KZ_OK;
        return kz_error_set(error, KZ_USAGE, "--witness needs --log-key and --log-origin");
    }
    if (options->log_key[0] == '\0')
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

static enum kz_status check_serve(const struct kz_gateway_options *options, struct kz_error *error)
{
    if (!options->demo && (options->demo_key[0] != '\0' || options->demo_clock_file[0] != '\0'))
        return kz_error_set(error, KZ_USAGE, "--demo-key and --demo-clock-file need --demo");
    if (options->demo && !kz_address_is_loopback(&options->listen))
        return kz_error_set(error, KZ_USAGE, "--demo needs a loopback address in --listen, not %s",
                            options->listen.text);
    if (kz_private_keys_protect(options->demo_clock_file, error) != KZ_OK)
        return kz_option_prefix_error("--demo-clock-file", error);

    const char *program = options->population_program;
    if (options->population_parent && program[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "--population-parent needs --population-program");
    if (program[0] != '\0' && program[0] != '/')
        return kz_error_set(error, KZ_USAGE,
                            "--population-program must be an absolute path, not \"%.60s\"",
                            program);
    if (program[0] != '\0' && access(program, X_OK) != 0)
        return kz_error_set(error, KZ_USAGE, "--population-program: cannot run %s: %s", program,
                            strerror(errno));

    const char *expected = kz_cors_validate(options->origins);
    if (expected == NULL) return check_log(options, error);
    return kz_error_set(error, KZ_USAGE, "--origins must be %s, not \"%.60s\"", expected,
                        options->origins);
}

static enum kz_status check_keys(const struct kz_gateway_options *options, struct kz_error *error)
{
    if (options->generate && options->fingerprint)
        return kz_error_set(error, KZ_USAGE, "give either --generate or --fingerprint, not both");
    if (options->generate || options->fingerprint || options->pseudonyms[0] != '\0') return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "--pseudonyms is missing; see `kezek-gateway --help`");
}

static enum kz_status check_messages(struct kz_gateway_options *options, struct kz_error *error)
{
    if (!normalize_url(options->portal))
        return kz_error_set(
            error, KZ_USAGE,
            "--portal must be a URL such as https://kezek.example.kz, not \"%.60s\"",
            options->portal);
    if (options->program[0] != '\0' && access(options->program, X_OK) != 0)
        return kz_error_set(error, KZ_USAGE, "--program: cannot run %s: %s", options->program,
                            strerror(errno));
    if ((options->mail_server[0] == '\0') != (options->mail_from[0] == '\0'))
        return kz_error_set(error, KZ_USAGE,
                            "--mail-server and --mail-from must be given together");
    return KZ_OK;
}

enum kz_status kz_gateway_options_locate(const struct kz_gateway_options *options,
                                         struct kz_error *error)
{
    enum kz_status status = error->status;
    const char *key = error->text + strspn(error->text, "-");
    unsigned line = kz_option_parser_line(&options->parser, key, strcspn(key, ": "));

    if (line != 0) (void)kz_config_file_locate(options->config, line, error);
    error->status = status;
    return status;
}

enum kz_status kz_gateway_options_read(int argc, char *const *argv, enum kz_gateway_command command,
                                       struct kz_gateway_options *out_options,
                                       struct kz_error *error)
{
    struct kz_option_parser *parser = &out_options->parser;

    init_parser(parser, command, out_options);
    enum kz_status status = kz_option_parser_read_arguments(parser, argc, argv, error);
    if (status != KZ_OK || out_options->help || out_options->version) return status;
    if (out_options->config[0] != '\0')
        status = kz_config_file_read(out_options->config, on_setting, parser, error);
    if (status == KZ_OK) status = kz_option_parser_check_required(parser, error);
    if (status != KZ_OK || command == KZ_COMMAND_MAIL) return status;
    if (command == KZ_COMMAND_KEYS) return check_keys(out_options, error);
    status = command == KZ_COMMAND_SERVE ? check_serve(out_options, error)
                                         : check_messages(out_options, error);
    return status == KZ_OK ? KZ_OK : kz_gateway_options_locate(out_options, error);
}

void kz_gateway_options_print_help(FILE *out)
{
    static const char *const headings[KZ_COMMAND_END] = {"options", "options of keys",
                                                         "options of messages", "options of mail"};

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
    for (enum kz_gateway_command command = 0; command < KZ_COMMAND_END; command++) {
        struct kz_option_parser parser;
        struct kz_gateway_options defaults;

        init_parser(&parser, command, &defaults);
        (void)fprintf(out, "\n%s:\n", headings[command]);
        kz_option_parser_print_help(&parser, out);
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

/* ---- The connection to the cluster ---- */

const char *kz_option_or_null(const char *text)
{
    return text[0] == '\0' ? NULL : text;
}

struct kezek_options kz_gateway_client_options(const struct kz_gateway_options *options)
{
    return (struct kezek_options){
        .size = sizeof(struct kezek_options),
        .endpoints = kz_option_or_null(options->endpoints),
        .cluster_file = kz_option_or_null(options->cluster_file),
        .key_file = kz_option_or_null(options->key),
    };
}

struct kz_mirror_options kz_gateway_mirror_options(const struct kz_gateway_options *options)
{
    const struct kezek_options client = kz_gateway_client_options(options);
    return (struct kz_mirror_options){
        .data = options->data,
        .cluster_file = client.cluster_file,
        .endpoints = client.endpoints,
        .key_file = client.key_file,
    };
}
