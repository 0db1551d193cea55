/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/options.h"

#include "client/gateway/http/cors.h"
#include "log/files/directory.h"
#include "statemachine/base/ini_lines.h"

#include <errno.h>
#include <ini.h>
#include <netinet/in.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

#define DEFAULT_LISTEN "127.0.0.1:8080"
#define DEFAULT_RATE   2
#define DEFAULT_DAY    100000
#define DEFAULT_HOUR   1000

#define COUNT_MAX 100000000

/* Whose option it is, as bits. */
enum use {
    FOR_GATEWAY = 1 << KZ_COMMAND_SERVE,
    FOR_KEYS = 1 << KZ_COMMAND_KEYS,
    FOR_MESSAGES = 1 << KZ_COMMAND_MESSAGES,
    FOR_FOLLOWERS = FOR_GATEWAY | FOR_MESSAGES,
    FOR_ALL = FOR_FOLLOWERS | FOR_KEYS,
    IS_LIST = 1 << 8, /* may be given again, with more: a line of a file is short */
};

struct option {
    const char *name;
    const char *value; /* how the help names it; NULL: a flag alone, `yes` in the file */
    unsigned use;
    size_t offset;
    const char *help;
};

#define AT(field) offsetof(struct kz_gateway_options, field)

static const struct option table[] = {
    {"listen", "ADDR:PORT", FOR_GATEWAY, AT(listen),
     "address for browsers, or for the proxy in front (" DEFAULT_LISTEN ")"},
    {"cluster-file", "FILE", FOR_FOLLOWERS, AT(cluster_file),
     "the nodes' addresses and keys (kezek cluster describe)"},
    {"endpoints", "HOST:PORT,…", FOR_FOLLOWERS, AT(endpoints), "the nodes' addresses alone"},
    {"key", "FILE", FOR_FOLLOWERS, AT(key),
     "its own key, of a `portal` actor; `messages`: of an `auditor`"},
    {"data", "DIR", FOR_FOLLOWERS, AT(data), "directory for its copy of the ledger"},
    {"pages", "DIR", FOR_GATEWAY, AT(pages), "the portal's files; read again at SIGHUP"},
    {"contacts", "FILE", FOR_GATEWAY, AT(contacts),
     "addresses and phones, as JSON; read again at SIGHUP"},
    {"pseudonyms", "PATH", FOR_GATEWAY | FOR_KEYS, AT(pseudonyms),
     "socket of `kezek-gateway keys`"},
    {"pseudonyms-a-day", "N", FOR_GATEWAY, AT(pseudonyms_a_day),
     "told to one administrator or partner, at most (100000)"},
    {"applications-an-hour", "N", FOR_GATEWAY, AT(applications_an_hour),
     "new ones from one address, at most (1000)"},
    {"origins", "SITE,…", FOR_GATEWAY | IS_LIST, AT(origins),
     "web sites whose pages may call, as https://portal.example; *: all"},
    {"pseudonym-keys", "FILE", FOR_KEYS, AT(pseudonym_keys),
     "a key for each year of birth; made when missing"},
    {"pseudonym-rate", "N", FOR_KEYS, AT(pseudonym_rate),
     "pseudonyms a second for ever; 100000 more at once (2)"},
    {"messages", "PATH", FOR_FOLLOWERS, AT(messages), "socket of `kezek-gateway messages`"},
    {"addresses", "DIR", FOR_MESSAGES, AT(addresses),
     "directory for where families want to be told"},
    {"portal", "URL", FOR_MESSAGES, AT(portal), "the portal's address for families: https://…"},
    {"program", "FILE", FOR_MESSAGES, AT(program),
     "a program that sends an SMS, say: it reads {to, language, text} as JSON"},
    {"mail-server", "URL", FOR_MESSAGES, AT(mail_server), "smtp://HOST[:PORT] or smtps://…"},
    {"mail-from", "ADDRESS", FOR_MESSAGES, AT(mail_from), "the sender of e-mails"},
    {"mail-login", "FILE", FOR_MESSAGES, AT(mail_login),
     "a file with NAME:PASSWORD for that server"},
    {"push-services", "HOST,…", FOR_MESSAGES, AT(push_services),
     "services for messages to browsers; no other is spoken to"},
    {"push-test", "HOST:PORT,FILE", FOR_MESSAGES, AT(push_test),
     "one on this machine, and its certificate: for tests"},
    {"open-entries", NULL, FOR_GATEWAY, AT(open_entries), "give /tile/entries/ to everybody"},
    {"demo", NULL, FOR_GATEWAY, AT(demo),
     "let everybody try staff's pages; only on loopback addresses"},
    {"demo-key", "FILE", FOR_GATEWAY, AT(demo_key), "key of an administrator, for --demo"},
    {"demo-clock-file", "FILE", FOR_GATEWAY, AT(demo_clock_file),
     "write to FILE what time a visitor of --demo wants it to be"},
    {"config", "FILE", FOR_ALL, AT(config), "read options from FILE too; flags win"},
    {"check-config", NULL, FOR_ALL, AT(check_config), "only check the options"},
    {"help", NULL, FOR_ALL, AT(help), "print this"},
    {"version", NULL, FOR_ALL, AT(version), "print the version"},
};

#define TABLE_COUNT (sizeof table / sizeof table[0])

/* ---- One option ---- */

struct reading {
    struct kz_gateway_options *options;
    struct kz_error *error;
    enum kz_gateway_command command;
    bool by_flag[TABLE_COUNT];
    bool by_file[TABLE_COUNT];
    bool is_file; /* the file is being read */
    enum kz_status status;
};

static const struct option *find(const struct reading *reading, const char *name, size_t size)
{
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        bool is_its = (table[i].use & 1U << reading->command) != 0;
        if (is_its && strlen(table[i].name) == size && memcmp(table[i].name, name, size) == 0)
            return &table[i];
    }
    return NULL;
}

static enum kz_status set(struct reading *reading, const struct option *option, const char *value)
{
    void *field = (char *)reading->options + option->offset;
    size_t place = (size_t)(option - table);
    bool *given = reading->is_file ? &reading->by_file[place] : &reading->by_flag[place];

    bool adds = *given && (option->use & IS_LIST) != 0;

    if (*given && !adds)
        return kz_error_set(reading->error, KZ_USAGE, "%s: is given twice", option->name);
    *given = true;
    if (reading->is_file && reading->by_flag[place]) return KZ_OK;
    if (option->value == NULL) {
        *(bool *)field = value == NULL || strcmp(value, "yes") == 0;
        if (*(bool *)field) return KZ_OK;
        return kz_error_set(reading->error, KZ_USAGE, "%s: \"%.60s\" is not allowed; allowed: yes",
                            option->name, value);
    }
    char *end = adds ? (char *)field + strlen(field) : field;
    size_t room = KZ_OPTION_SIZE - (size_t)(end - (char *)field);
    size_t size = value == NULL ? 0 : strlen(value);
    if (size == 0 || size + adds >= room) {
        return kz_error_set(reading->error, KZ_USAGE, "%s: needs a value of 1 to %d bytes (%s)",
                            option->name, KZ_OPTION_SIZE - 1, option->value);
    }
    if (adds) *end++ = ',';
    memcpy(end, value, size + 1);
    return KZ_OK;
}

/* ---- The command line and the file ---- */

static enum kz_status read_flags(struct reading *reading, int argc, char *const *argv)
{
    for (int i = 0; i < argc; i++) {
        const char *word = argv[i];
        const char *equals = strchr(word, '=');
        size_t size = equals == NULL ? strlen(word) : (size_t)(equals - word);
        const struct option *option =
            strncmp(word, "--", 2) == 0 ? find(reading, word + 2, size - 2) : NULL;
        if (option == NULL) {
            return kz_error_set(reading->error, KZ_USAGE,
                                "%.*s: is no option; allowed are those of kezek-gateway --help",
                                (int)(size < 60 ? size : 60), word);
        }
        const char *value = equals == NULL ? NULL : equals + 1;
        if (value == NULL && option->value != NULL && i + 1 < argc) value = argv[++i];
        enum kz_status status = set(reading, option, value);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

static int take_key(void *context, const char *section, const char *name, const char *value)
{
    struct reading *reading = context;
    const struct option *option = find(reading, name, strlen(name));

    if (reading->status != KZ_OK) return 0;
    bool is_key = option != NULL && section[0] == '\0' && strcmp(name, "config") != 0 &&
                  strcmp(name, "help") != 0 && strcmp(name, "version") != 0;
    reading->status =
        is_key ? set(reading, option, value)
               : kz_error_set(reading->error, KZ_USAGE, "%.60s: is no key of this file", name);
    return reading->status == KZ_OK;
}

static enum kz_status fail_to_read(const char *path, int code, struct kz_error *error)
{
    return kz_error_set(error, kz_file_classify(code), "config: cannot read %s: %s", path,
                        strerror(code));
}

static enum kz_status read_file(struct reading *reading)
{
    const char *path = reading->options->config;
    struct kz_ini_lines lines = {.file = fopen(path, "re")};

    if (lines.file == NULL) return fail_to_read(path, errno, reading->error);
    reading->is_file = true;
    int line = ini_parse_stream(kz_ini_lines_next, &lines, take_key, reading);
    bool is_unread = ferror(lines.file) != 0;
    int code = errno;
    fclose(lines.file);
    if (is_unread) return fail_to_read(path, code, reading->error);
    if (line == 0 && lines.too_long)
        return kz_error_set(reading->error, KZ_USAGE,
                            "%s:%u: the line is too long; allowed: 198 bytes", path, lines.line);
    if (line == 0) return KZ_OK;
    struct kz_error inner = *reading->error;
    const char *why =
        reading->status == KZ_OK ? "is neither key = value nor a comment" : inner.text;
    return kz_error_set(reading->error, KZ_USAGE, "%s:%d: %.300s", path, line, why);
}

/* ---- What fits together ---- */

/* Reads "127.0.0.1:8080" or "[::1]:8080". */
static bool parse_address(const char *text, struct sockaddr_storage *out)
{
    char host[64];
    const char *colon = strrchr(text, ':');
    char *end = NULL;

    if (colon == NULL || colon == text || (size_t)(colon - text) >= sizeof host) return false;
    unsigned long port = strtoul(colon + 1, &end, 10);
    if (colon[1] < '0' || colon[1] > '9' || *end != '\0' || port > 65535) return false;
    size_t size = (size_t)(colon - text);
    if (text[0] == '[' && text[size - 1] == ']') {
        memcpy(host, text + 1, size - 2);
        host[size - 2] = '\0';
        return uv_ip6_addr(host, (int)port, (struct sockaddr_in6 *)out) == 0;
    }
    memcpy(host, text, size);
    host[size] = '\0';
    return uv_ip4_addr(host, (int)port, (struct sockaddr_in *)out) == 0;
}

static bool is_loopback(const struct sockaddr_storage *address)
{
    if (address->ss_family == AF_INET6)
        return IN6_IS_ADDR_LOOPBACK(&((const struct sockaddr_in6 *)address)->sin6_addr);
    return ntohl(((const struct sockaddr_in *)address)->sin_addr.s_addr) >> 24 == 127;
}

/* Reads a number from 1 to MOST; an option that is not given leaves OUT as it is. */
static enum kz_status read_count(const char *name, const char *text, uint32_t most, uint32_t *out,
                                 struct kz_error *error)
{
    char *end = NULL;

    if (text[0] == '\0') return KZ_OK;
    unsigned long number = strtoul(text, &end, 10);
    if (text[0] < '0' || text[0] > '9' || *end != '\0' || number < 1 || number > most)
        return kz_error_set(error, KZ_USAGE, "%s: a number from 1 to %u", name, most);
    *out = (uint32_t)number;
    return KZ_OK;
}

static enum kz_status check_gateway(struct kz_gateway_options *options, struct kz_error *error)
{
    if (options->listen[0] == '\0') strcpy(options->listen, DEFAULT_LISTEN);
    if (!parse_address(options->listen, &options->address))
        return kz_error_set(error, KZ_USAGE,
                            "listen: \"%.60s\" is not allowed; allowed: 127.0.0.1:8080, [::1]:8080",
                            options->listen);
    if (options->data[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "data: is missing: a directory for the ledger's copy");
    if (options->key[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "key: is missing: a file for the gateway's own key");
    if (!options->demo && (options->demo_key[0] != '\0' || options->demo_clock_file[0] != '\0'))
        return kz_error_set(error, KZ_USAGE, "demo-key, demo-clock-file: only with --demo");
    if (options->demo && !is_loopback(&options->address))
        return kz_error_set(error, KZ_USAGE, "demo: only with a loopback address, not %s",
                            options->listen);
    const char *wrong = kz_cors_wrong(options->origins);
    if (wrong != NULL)
        return kz_error_set(error, KZ_USAGE, "origins: \"%.60s\" is not allowed; allowed: %s",
                            options->origins, wrong);
    options->day = DEFAULT_DAY;
    options->hour = DEFAULT_HOUR;
    enum kz_status status =
        read_count("pseudonyms-a-day", options->pseudonyms_a_day, COUNT_MAX, &options->day, error);
    if (status != KZ_OK) return status;
    return read_count("applications-an-hour", options->applications_an_hour, COUNT_MAX,
                      &options->hour, error);
}

static enum kz_status check_keys(struct kz_gateway_options *options, struct kz_error *error)
{
    options->rate = DEFAULT_RATE;
    if (options->pseudonyms[0] == '\0' || options->pseudonym_keys[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "keys: needs --pseudonyms and --pseudonym-keys");
    return read_count("pseudonym-rate", options->pseudonym_rate, 10000, &options->rate, error);
}

/* Checks the portal's address, and cuts off a slash at its end. */
static bool is_portal(char *url)
{
    size_t size = strlen(url);

    if (size > 0 && url[size - 1] == '/') url[--size] = '\0';
    if (strncmp(url, "https://", 8) != 0 && strncmp(url, "http://", 7) != 0) return false;
    for (const char *c = url; *c != '\0'; c++)
        if (*c <= ' ' || *c > '~' || strchr("\"<>#?", *c) != NULL) return false;
    return size > 8;
}

static enum kz_status check_messages(struct kz_gateway_options *options, struct kz_error *error)
{
    if (options->messages[0] == '\0' || options->addresses[0] == '\0' || options->data[0] == '\0' ||
        options->key[0] == '\0')
        return kz_error_set(error, KZ_USAGE,
                            "messages: needs --messages, --addresses, --data and --key");
    if (!is_portal(options->portal))
        return kz_error_set(error, KZ_USAGE,
                            "portal: \"%.60s\" is not allowed; allowed: https://kezek.example.kz",
                            options->portal);
    if (options->program[0] != '\0' && access(options->program, X_OK) != 0)
        return kz_error_set(error, KZ_USAGE, "program: can not run %s: %s", options->program,
                            strerror(errno));
    if ((options->mail_server[0] == '\0') != (options->mail_from[0] == '\0'))
        return kz_error_set(error, KZ_USAGE, "mail-server, mail-from: one needs the other");
    return KZ_OK;
}

enum kz_status kz_gateway_options_read(int argc, char *const *argv, enum kz_gateway_command command,
                                       struct kz_gateway_options *out_options,
                                       struct kz_error *error)
{
    static enum kz_status (*const checks[KZ_COMMAND_END])(
        struct kz_gateway_options * options, struct kz_error * error) = {check_gateway, check_keys,
                                                                         check_messages};
    struct reading reading = {.options = out_options, .error = error, .command = command};

    memset(out_options, 0, sizeof *out_options);
    enum kz_status status = read_flags(&reading, argc, argv);
    if (status != KZ_OK || out_options->help || out_options->version) return status;
    if (out_options->config[0] != '\0') status = read_file(&reading);
    return status == KZ_OK ? checks[command](out_options, error) : status;
}

/* Prints the options of COMMAND. Those that all have stand with the first one alone. */
static void print_options(FILE *out, enum kz_gateway_command command)
{
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        if ((table[i].use & 1U << command) == 0) continue;
        if (command != KZ_COMMAND_SERVE && table[i].use == FOR_ALL) continue;
        const char *value = table[i].value == NULL ? "" : table[i].value;
        int used = fprintf(out, "  --%s %s", table[i].name, value);
        if (strstr(value, "…") != NULL) used -= 2; /* one column of three bytes */
        fprintf(out, "%*s%s\n", used < 31 ? 32 - used : 2, "", table[i].help);
    }
}

void kz_gateway_options_print_help(FILE *out)
{
    fprintf(out,
            "kezek-gateway " KZ_VERSION ": the portal of a Kezek cluster\n\n"
            "usage: kezek-gateway --cluster-file FILE --key FILE --data DIR --pages DIR "
            "--pseudonyms PATH\n"
            "       kezek-gateway keys --pseudonyms PATH --pseudonym-keys FILE\n"
            "       kezek-gateway messages --cluster-file FILE --key FILE --data DIR "
            "--messages PATH\n"
            "                              --addresses DIR --portal URL\n\n"
            "`keys` turns children's identity numbers into pseudonyms. `messages` tells "
            "families when it is\ntheir turn, where they want to be told. Each is a process of "
            "its own, so that nobody who\ngets into the gateway has the keys, or all "
            "addresses.\n\noptions:\n");
    print_options(out, KZ_COMMAND_SERVE);
    fprintf(out, "\noptions of keys:\n");
    print_options(out, KZ_COMMAND_KEYS);
    fprintf(out, "\noptions of messages:\n");
    print_options(out, KZ_COMMAND_MESSAGES);
    fprintf(out, "\nexit codes: 0 after SIGTERM, 1 when it can not go on, 2 for wrong options\n");
}
