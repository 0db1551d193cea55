/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/options/options.h"

#include "log/files/directory.h"
#include "node/core/limits.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/ini_lines.h"

#include <assert.h>
#include <errno.h>
#include <ini.h>
#include <limits.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#define SHOWN_MAX 100 /* bytes of a wrong flag or value */
#define SEE_HELP  "allowed are those of kezekd --help"
#define MS_MAX    60000
#define KIB       1024ull
#define FLAG      UINT_MAX /* in place of a line: a flag gave the option */

enum kind {
    KIND_NUMBER,
    KIND_SIZE,
    KIND_PATH,
    KIND_ADDRESS,
    KIND_ID,
    KIND_ROSTER,
    KIND_CLOCK,
    KIND_LEAD,
    KIND_SWITCH, /* a flag without a value; never in the file */
    KIND_YES,    /* a flag without a value; NAME = yes in the file */
};

struct option {
    const char *name;
    const char *value; /* how the help names it; NULL: the flag has none */
    enum kind kind;
    size_t offset;
    uint64_t min, max;
    const char *allowed; /* NULL where the kind says it itself */
    const char *help;
};

#define AT(field) offsetof(struct kz_options, field)

static const struct option table[] = {
    {"id", "N", KIND_NUMBER, AT(id), 1, KZ_NODE_ID_MAX, "a whole number from 1 to 1000000",
     "number of this node (first start)"},
    {"data", "DIR", KIND_PATH, AT(data), 0, 0, "a name of 1 to 4095 bytes",
     "directory of the ledger; made when missing"},
    {"client", "ADDR:PORT", KIND_ADDRESS, AT(client), 0, 0, NULL, "address for clients"},
    {"peer", "ADDR:PORT", KIND_ADDRESS, AT(peer), 0, 0, NULL, "address for the other nodes"},
    {"admin", "ADDR:PORT", KIND_ADDRESS, AT(admin), 0, 0, NULL,
     "address of /livez, /readyz and /metrics"},
    {"cluster-id", "HEX", KIND_ID, AT(cluster_id), 0, 0, "32 hexadecimal digits, not all zero",
     "number of the cluster (first start)"},
    {"cluster", "1=ADDR:PORT[#KEY],…", KIND_ROSTER, AT(cluster), 0, 0, NULL,
     "peer addresses of all nodes (first start), and the keys that they must have"},
    {"join", NULL, KIND_YES, AT(join), 0, 0, "yes", "instead of --cluster: wait for `member add`"},
    {"config", "FILE", KIND_PATH, AT(config), 0, 0, "a name of 1 to 4095 bytes",
     "read options from FILE too; flags win"},
    {"check-config", NULL, KIND_SWITCH, AT(check_config), 0, 0, NULL, "only check the options"},
    {"lead", "prefer|never", KIND_LEAD, AT(lead), 0, 0,
     "prefer or never; without the option it leads like any other",
     "lead whenever it can, or only when no other can"},
    {"election-timeout", "MS", KIND_NUMBER, AT(election_timeout_ms), 50, MS_MAX,
     "50 to 60000 milliseconds", "elect a leader after MS without one (300)"},
    {"heartbeat", "MS", KIND_NUMBER, AT(heartbeat_ms), 10, MS_MAX, "10 to 60000 milliseconds",
     "a leader's longest silence (50)"},
    {"map-size", "BYTES", KIND_SIZE, AT(map_size), KIB *KIB, 64 * KIB *KIB *KIB *KIB,
     "1M to 64T, as bytes or with K, M, G or T", "largest size of the ledger (1T)"},
    {"connections", "N", KIND_NUMBER, AT(connections), 1, KZ_CONNECTIONS_LIMIT, "1 to 60000",
     "clients at a time (10000)"},
    {"connections-per-address", "N", KIND_NUMBER, AT(connections_per_address), 1,
     KZ_CONNECTIONS_LIMIT, "1 to 60000", "the same from one address (256)"},
    {"refusals-per-minute", "N", KIND_NUMBER, AT(refusals_per_minute), 1, UINT32_MAX,
     "1 to 4294967295", "refused entries an actor may have (100000)"},
    {"scrub-days", "N", KIND_NUMBER, AT(scrub_days), 0, 365, "0 to 365",
     "check the whole ledger every N days; 0: never (7)"},
    {"scrub-rate", "MIB", KIND_NUMBER, AT(scrub_rate), 0, 1024, "0 to 1024",
     "and at least so many MiB a second (0)"},
    {"image-every", "N", KIND_NUMBER, AT(image_every), 0, UINT32_MAX, "0 to 4294967295",
     "0: do not save the state when the node stops"},
    {"state-memory", "PERCENT", KIND_NUMBER, AT(state_memory), 1, 100, "1 to 100",
     "of the memory, at most, for the state (50)"},
    {"demo-clock", "INSTANT,RATE,ANCHOR", KIND_CLOCK, AT(clock), 0, 0,
     "INSTANT,RATE,ANCHOR with instants of the years 2000 to 2199 and a rate of 1 to 100000, such "
     "as 2021-06-09T17:00:00+06:00,2000,2026-11-23T10:00:00Z",
     "a faster clock, for demonstrations"},
    {"help", NULL, KIND_SWITCH, AT(help), 0, 0, NULL, "print this"},
    {"version", NULL, KIND_SWITCH, AT(version), 0, 0, NULL, "print the version"},
};

#define TABLE_COUNT (sizeof table / sizeof table[0])

static_assert(TABLE_COUNT <= KZ_OPTIONS_MAX, "each option has a line");

static const struct kz_options defaults = {
    .election_timeout_ms = 300,
    .heartbeat_ms = 50,
    .connections = KZ_CONNECTIONS_MAX,
    .connections_per_address = KZ_CONNECTIONS_PER_ADDRESS_MAX,
    .refusals_per_minute = KZ_REFUSALS_PER_MINUTE,
    .scrub_days = 7,
    .image_every = 1,
    .state_memory = 50,
};

static const struct option *find_option(const char *name, size_t size)
{
    for (size_t i = 0; i < TABLE_COUNT; i++)
        if (strlen(table[i].name) == size && memcmp(table[i].name, name, size) == 0)
            return &table[i];
    return NULL;
}

/* Puts a place before the sentence in ERROR. Returns: KZ_USAGE. */
__attribute__((format(printf, 2, 3))) static enum kz_status name_place(struct kz_error *error,
                                                                       const char *format, ...)
{
    struct kz_error inner = *error;
    char place[sizeof inner.text];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(place, sizeof place, format, arguments);
    va_end(arguments);
    return kz_error_set(error, KZ_USAGE, "%s%s", place, inner.text);
}

/* ---- Values ---- */

static bool parse_size(const char *text, uint64_t min, uint64_t max, uint64_t *out)
{
    size_t size = strlen(text);
    const char *suffixes = "KMGT";
    const char *suffix = size == 0 ? NULL : strchr(suffixes, text[size - 1]);
    ptrdiff_t shift = suffix == NULL ? 0 : 10 * (suffix - suffixes + 1);
    uint64_t number;

    if (suffix != NULL) size--;
    if (!kz_number_parse(text, size, 0, max >> shift, &number) || number << shift < min)
        return false;
    *out = number << shift;
    return true;
}

static bool parse_lead(const char *text, enum kz_lead *out)
{
    bool prefers = strcmp(text, "prefer") == 0;
    if (!prefers && strcmp(text, "never") != 0) return false;
    *out = prefers ? KZ_LEAD_PREFER : KZ_LEAD_NEVER;
    return true;
}

/* Sets OPTION to VALUE, which a key in LINE of the file gave, or a FLAG. A flag wins over a key. */
static enum kz_status set(struct kz_options *options, const struct option *option, unsigned line,
                          const char *value, struct kz_error *error)
{
    void *field = (char *)options + option->offset;
    unsigned *given = &options->lines[option - table];
    enum kz_status status = KZ_OK;
    bool right = true;

    if (line == FLAG ? *given == FLAG : *given != 0)
        return kz_error_set(error, KZ_USAGE, "%s: is given twice", option->name);
    *given = line;
    if (value == NULL) {
        return kz_error_set(error, KZ_USAGE, "%s: the value is missing (%s)", option->name,
                            option->value);
    }
    size_t size = strlen(value);
    switch (option->kind) {
    case KIND_NUMBER: right = kz_number_parse(value, size, option->min, option->max, field); break;
    case KIND_SIZE: right = parse_size(value, option->min, option->max, field); break;
    case KIND_ID: right = kz_hex_read(value, field, KZ_ID_SIZE) && kz_has_request(field); break;
    case KIND_LEAD: right = parse_lead(value, field); break;
    case KIND_CLOCK: right = kz_demo_clock_parse(value, field); break;
    case KIND_ADDRESS: status = kz_address_parse(value, size, field, error); break;
    case KIND_ROSTER: status = kz_roster_parse(value, field, error); break;
    case KIND_PATH:
        right = size > 0 && size < KZ_PATH_SIZE;
        if (right) memcpy(field, value, size + 1);
        break;
    case KIND_SWITCH:
    case KIND_YES: right = *(bool *)field = strcmp(value, "yes") == 0; break;
    }
    if (status != KZ_OK) return name_place(error, "%s: ", option->name);
    if (right) return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "%s: \"%.*s\" is not allowed; allowed: %s", option->name,
                        SHOWN_MAX, value, option->allowed);
}

/* ---- The configuration file ---- */

struct config {
    struct kz_ini_lines lines;
    struct kz_options *options;
    struct kz_roster cluster; /* of the section */
    unsigned cluster_line;    /* of its first node */
    unsigned wrong_line;      /* the first that has an ERROR, 0: none */
    struct kz_error *error;
};

static enum kz_status add_member(struct config *config, const char *name, const char *value)
{
    uint64_t id;

    if (!kz_number_parse(name, strlen(name), 1, KZ_NODE_ID_MAX, &id)) {
        return kz_error_set(config->error, KZ_USAGE,
                            "%.60s: is no node's number; allowed in [cluster]: NUMBER = HOST:PORT",
                            name);
    }
    if (config->cluster.count == 0) config->cluster_line = config->lines.line;
    if (kz_roster_add(&config->cluster, id, value, strlen(value), config->error) == KZ_OK)
        return KZ_OK;
    return name_place(config->error, "%.60s: ", name);
}

/* Options are taken behind [cluster] too, where people append a line. */
static enum kz_status take_key(struct config *config, const char *section, const char *name,
                               const char *value)
{
    const struct option *option = find_option(name, strlen(name));
    struct kz_error *error = config->error;

    if (section[0] != '\0' && strcmp(section, "cluster") != 0)
        return kz_error_set(error, KZ_USAGE, "[%.60s]: is no section; allowed: [cluster]", section);
    if (option == NULL && section[0] != '\0') return add_member(config, name, value);
    if (option == NULL) return kz_error_set(error, KZ_USAGE, "%s: is no key; " SEE_HELP, name);
    if (option->kind == KIND_SWITCH || option->offset == AT(config))
        return kz_error_set(error, KZ_USAGE, "%s: is no key; it is a flag alone, --%s", name, name);
    return set(config->options, option, config->lines.line, value, error);
}

static int on_key(void *context, const char *section, const char *name, const char *value)
{
    struct config *config = context;

    if (config->wrong_line == 0 && take_key(config, section, name, value) != KZ_OK)
        config->wrong_line = config->lines.line;
    return config->wrong_line == 0;
}

/* Reports errno. A wrong path is the operator's mistake; any other failure may pass. */
static enum kz_status fail_to_read(const char *verb, const char *path, struct kz_error *error)
{
    int code = errno;
    return kz_error_set(error, kz_file_classify(code), "config: can not %s %s: %s", verb, path,
                        strerror(code));
}

enum kz_status kz_options_parse_file(FILE *file, const char *path, struct kz_options *options,
                                     struct kz_error *error)
{
    struct config config = {.options = options, .lines = {.file = file}, .error = error};
    int line = ini_parse_stream(kz_ini_lines_next, &config.lines, on_key, &config);

    /* This comes first: a line that a failed read has cut short would look like a mistake. */
    if (ferror(file) != 0 || line < 0) return fail_to_read("read", path, error);
    if (line != 0 && (config.wrong_line == 0 || (unsigned)line < config.wrong_line)) {
        return kz_error_set(error, KZ_USAGE,
                            "%s:%d: is neither key = value, [section] nor a comment", path, line);
    }
    if (config.wrong_line != 0) return name_place(error, "%s:%u: ", path, config.wrong_line);
    if (config.lines.too_long) {
        return kz_error_set(error, KZ_USAGE,
                            "%s:%u: the line is too long; allowed: 198 bytes (the nodes may stand "
                            "one a line in [cluster])",
                            path, config.lines.line);
    }
    if (config.cluster.count == 0) return KZ_OK;

    unsigned *given = &options->lines[find_option("cluster", strlen("cluster")) - table];
    if (*given != 0) {
        return kz_error_set(error, KZ_USAGE,
                            "%s: cluster: is given twice, by the key and by the section", path);
    }
    *given = config.cluster_line;
    options->cluster = config.cluster;
    return KZ_OK;
}

/* Begins again from the defaults, with the file that OPTIONS name. */
static enum kz_status read_file(struct kz_options *options, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];

    memcpy(path, options->config, sizeof path);
    *options = defaults;
    FILE *file = fopen(path, "re");
    if (file == NULL) return fail_to_read("open", path, error);
    enum kz_status status = kz_options_parse_file(file, path, options, error);
    fclose(file);
    return status;
}

/* Puts file and line before what a check said of an option, where the file gave that one. */
static enum kz_status name_line(const struct kz_options *options, struct kz_error *error)
{
    const struct option *option = find_option(error->text, strcspn(error->text, ":"));
    unsigned line = option == NULL ? 0 : options->lines[option - table];

    if (line == 0 || line == FLAG) return KZ_USAGE;
    return name_place(error, "%s:%u: ", options->config, line);
}

/* ---- The command line ---- */

static enum kz_status read_flags(struct kz_options *options, int argc, char *const *argv,
                                 struct kz_error *error)
{
    for (int i = 1; i < argc; i++) {
        const char *flag = argv[i];
        bool has_dashes = strncmp(flag, "--", 2) == 0;
        size_t size = has_dashes ? strcspn(flag, "=") : strlen(flag);
        const struct option *option = has_dashes ? find_option(flag + 2, size - 2) : NULL;
        const char *value = flag[size] == '=' ? flag + size + 1 : NULL;

        if (option == NULL) {
            return kz_error_set(error, KZ_USAGE, "%.*s: is no flag; " SEE_HELP,
                                size < SHOWN_MAX ? (int)size : SHOWN_MAX, flag);
        }
        if (option->value == NULL && value != NULL)
            return kz_error_set(error, KZ_USAGE, "--%s: takes no value", option->name);
        if (option->value == NULL) value = "yes";
        if (value == NULL && i + 1 < argc) value = argv[++i];
        if (set(options, option, FLAG, value, error) != KZ_OK) return name_place(error, "--");
    }
    return KZ_OK;
}

enum kz_status kz_options_check_cluster(const struct kz_options *options, struct kz_error *error)
{
    return kz_checks_cluster(options, error) == KZ_OK ? KZ_OK : name_line(options, error);
}

enum kz_status kz_options_read(int argc, char *const *argv, struct kz_options *out_options,
                               struct kz_error *error)
{
    struct kz_options *options = out_options;
    bool is_key = argc > 1 && strcmp(argv[1], "key") == 0;

    if (is_key) {
        argc--;
        argv++;
    }
    *options = defaults;
    enum kz_status status = read_flags(options, argc, argv, error);
    if (status != KZ_OK || options->help || options->version) return status;
    if (options->config[0] != '\0') {
        status = read_file(options, error);
        if (status == KZ_OK) status = read_flags(options, argc, argv, error); /* they win */
    }
    if (status != KZ_OK) return status;
    options->key = is_key;
    if (is_key && options->data[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "--data is missing: it says whose key");
    if (is_key) return KZ_OK;
    if (kz_checks_all(options, error) != KZ_OK) return name_line(options, error);
    return options->check_config ? kz_options_check_cluster(options, error) : KZ_OK;
}

void kz_options_print_help(FILE *out)
{
    fprintf(out, "kezekd " KZ_VERSION ": a node of a Kezek cluster\n\n"
                 "usage: kezekd --id N --data DIR --client ADDR:PORT --peer ADDR:PORT\n"
                 "              --admin ADDR:PORT --cluster-id HEX --cluster 1=ADDR:PORT,…\n"
                 "       kezekd … --cluster-id HEX --join\n"
                 "       kezekd key --data DIR        prints the node's public key, and makes a "
                 "missing one\n\n"
                 "To start a node again, type the same command.\n\noptions:\n");
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        const char *value = table[i].value == NULL ? "" : table[i].value;
        int used = fprintf(out, "  --%s %s", table[i].name, value);
        if (strstr(value, "…") != NULL) used -= 2; /* one column of three bytes */
        fprintf(out, "%*s%s\n", used < 31 ? 32 - used : 2, "", table[i].help);
    }
    fprintf(out, "\nexit codes: 0 after SIGTERM, 1 when it can not go on, 2 for wrong options,\n"
                 "3 when no restart helps: it says what does\n");
}
