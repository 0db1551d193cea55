/* SPDX-License-Identifier: Apache-2.0 */
/* What each subcommand's parameters are: for help, the manual page, shells, and wrong options. */
#include "client/cli/cli.h"

#include <stdio.h>
#include <string.h>

/* ---- Names in the table of subcommands ---- */

bool kz_cli_next_name(const char **next, char out[static NAME_SIZE])
{
    if (*next == NULL) return false;
    while (**next == ' ')
        (*next)++;
    size_t size = strcspn(*next, " ");
    if (size == 0 || size >= NAME_SIZE) return false;

    memcpy(out, *next, size);
    out[size] = '\0';
    *next += size;
    return strcmp(out, "…") != 0;
}

const struct kz_schema *kz_cli_schema(const struct subcommand *subcommand)
{
    uint8_t type;
    if (subcommand->entry_type == NULL ||
        !kz_enum_name_find(&kz_entry_type_words, subcommand->entry_type,
                           strlen(subcommand->entry_type), &type)) {
        return NULL;
    }
    return kz_schema_of(type);
}

static const struct kz_field *find_field(const struct kz_schema *schema, const char *name)
{
    for (unsigned i = 0; schema != NULL && i < schema->count; i++) {
        if (strcmp(schema->fields[i].name, name) == 0) return &schema->fields[i];
    }
    return NULL;
}

static bool is_among(const char *names, const char *wanted)
{
    char name[NAME_SIZE];
    while (kz_cli_next_name(&names, name)) {
        if (strcmp(name, wanted) == 0) return true;
    }
    return false;
}

/* Finds the name of parameter NUMBER: the words come first, then the entry's other fields, then
 * further options. */
static bool find_name(const struct subcommand *subcommand, int number, char out[static NAME_SIZE])
{
    const struct kz_schema *schema = kz_cli_schema(subcommand);
    const char *words = subcommand->words;
    const char *options = subcommand->options;

    while (kz_cli_next_name(&words, out)) {
        if (number-- == 0) return true;
    }
    for (unsigned i = 0; schema != NULL && i < schema->count; i++) {
        if (is_among(subcommand->words, schema->fields[i].name)) continue;
        if (number-- > 0) continue;
        (void)snprintf(out, NAME_SIZE, "%s", schema->fields[i].name);
        return true;
    }
    while (kz_cli_next_name(&options, out)) {
        if (number-- == 0) return true;
    }
    return false;
}

/* ---- Texts ---- */

struct text {
    const char *name;
    const char *help;
    const char *value; /* NULL: as the schema has it */
};

/* For one command alone. */
static const struct {
    const char *command;
    struct text text;
} own_texts[] = {
    {"actor set", {"territory", "where it may act; 0: everywhere", NULL}},
    {"actor set", {"kindergarten", "of a kindergarten's actor; 0 unless given", NULL}},
    {"apply", {"code", "a code that was made before; made and shown unless given", "DIGITS"}},
    {"secret", {"code", "a code that was made before; made and shown unless given", "DIGITS"}},
    {"kindergarten set", {"open", "whether it takes children", NULL}},
    {"snapshot save", {"directory", "of the copy", "DIR"}},
    {"snapshot save", {"data", "of a stopped node or portal, in place of the nodes", "DIR"}},
    {"snapshot restore", {"directory", "a snapshot, or what a node or a portal left", "DIR"}},
    {"snapshot restore",
     {"cluster", "who will vote; those of the ledger unless given", "1=HOST:PORT,…"}},
    {"snapshot restore", {"data", "the node's directory; that of FILE unless given", "DIR"}},
    {"member add", {"node", "its number, peer address and public key", "ID=HOST:PORT[#KEY]"}},
    {"wish", {"first", "the kindergarten that it likes best; none: no wishes any more", NULL}},
    {"twin", {"evidence", "salted hash of what a clerk saw; zeros unless given", NULL}},
    {"redate", {"applied_at", "2025-09-01T09:30; a day alone: behind all of that day", "WHEN"}},
    {"redate", {"evidence", "salted hash of the papers", NULL}},
    {"queue", {"count", "how many; unless given 100 in a table, else all", "NUMBER"}},
};

static const struct text texts[] = {
    {"access_days", "how long the called choose alone", NULL},
    {"access_unit", "which days these are", NULL},
    {"administrator", "hash of a new one's key, if all keys are lost; 64 digits", "HEX"},
    {"application", "the number on the receipt", "NUMBER"},
    {"at", "as it was then: an entry's number, 2024-05-14 or 2024-05-14T07:00", "INDEX"},
    {"applied_at", "of an older register: 2025-09-01, 2025-09-01T09:30; now unless given", "WHEN"},
    {"birth_year", "of the child", "YEAR"},
    {"by_wishes", "whether places go to those who asked for them", NULL},
    {"category", "who goes first", NULL},
    {"child", "the child's pseudonym, which the portal makes of its number", NULL},
    {"client", "its address for clients", "HOST:PORT"},
    {"cluster", "peer addresses of all nodes", "1=HOST:PORT,…"},
    {"cluster_id", "of the new cluster; 32 digits; made unless given", "HEX"},
    {"code", "the family's, 40 digits", "DIGITS"},
    {"config", "of the node; /etc/kezek/kezekd.conf unless given", "FILE"},
    {"count", "how many", "NUMBER"},
    {"data", "the directory of a ledger", "DIR"},
    {"date", NULL, NULL},
    {"directory", "of the ledger", "DIR"},
    {"evening", "when reported places are published", NULL},
    {"evidence", "salted hash of what a clerk saw; zeros unless given", NULL},
    {"fifth", NULL, NULL},
    {"file", "lines of JSON; -: standard input", "FILE"},
    {"first", "begin at this position; 1 unless given", "NUMBER"},
    {"first_priority", "so many with priority are called …", NULL},
    {"fourth", NULL, NULL},
    {"from", "the first entry; 1: all; unless given only new ones", "INDEX"},
    {"general", "… then so many without", NULL},
    {"halted", "whether no places are published for now", NULL},
    {"id", "the request id; 32 digits", "HEX"},
    {"key_hash", "64 digits: what `kezek key show` prints to its owner", NULL},
    {"kind", "of the queue", "ordinary|correctional"},
    {"kindergarten", "the kindergarten's number", NULL},
    {"last_day", "at most 30 days from now", NULL},
    {"morning", "when published places can be chosen", NULL},
    {"name", "up to 120 Latin or 60 Cyrillic letters", NULL},
    {"node", "the node's number", "ID"},
    {"number", "of the actor", NULL},
    {"open", NULL, NULL},
    {"places", "how many", NULL},
    {"referral_days", "working days to bring the papers", NULL},
    {"register_closed", "true: no older applications any more; for ever", NULL},
    {"replaces", "the node whose place it takes", "ID"},
    {"role", NULL, NULL},
    {"second", NULL, NULL},
    {"secret_hash", "of a code that was made elsewhere", NULL},
    {"stop_list_days", "pause after a referral that was not used", NULL},
    {"territory", "the territory's number", "NUMBER"},
    {"third", NULL, NULL},
    {"to", "the last entry", "INDEX"},
    {"twin", "the other child's application; 0: none any more", "NUMBER"},
    {"unused_limit", "unused turns until a family rests; 0: none", NULL},
    {"utc_offset_minutes", "its clock ahead of UTC; type a change on the evening before", NULL},
    {"working", "whether it is a working day", NULL},
};

static const struct text *find_text(const struct subcommand *subcommand, const char *name)
{
    static const struct text none;
    for (unsigned i = 0; i < sizeof own_texts / sizeof own_texts[0]; i++) {
        bool is_own = strcmp(own_texts[i].command, subcommand->name) == 0;
        if (is_own && strcmp(own_texts[i].text.name, name) == 0) return &own_texts[i].text;
    }
    for (unsigned i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(texts[i].name, name) == 0) return &texts[i];
    }
    return &none;
}

bool kz_cli_describe(const struct subcommand *subcommand, int number, struct described *out)
{
    char name[NAME_SIZE];
    if (!find_name(subcommand, number, name)) return false;

    const struct text *text = find_text(subcommand, name);
    const struct kz_field *field = find_field(kz_cli_schema(subcommand), name);
    *out = (struct described){.help = text->help == NULL ? "" : text->help};
    kz_cli_option_name(name, out->option);
    if (text->value != NULL) {
        (void)snprintf(out->value, sizeof out->value, "%s", text->value);
    } else if (field != NULL) {
        kz_field_usage(field, out->value);
    }
    return true;
}

void kz_cli_option_name(const char *name, char out[static NAME_SIZE])
{
    (void)snprintf(out, NAME_SIZE, "%s", name);
    for (char *letter = out; *letter != '\0'; letter++) {
        if (*letter == '_') *letter = '-';
    }
}
