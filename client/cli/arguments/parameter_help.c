/* SPDX-License-Identifier: Apache-2.0 */
/* The names and help texts of the subcommands' parameters. They are used for the help pages, the
 * manual page, shell completion and the validation of options. */
#include "client/cli/cli.h"

#include <stdio.h>
#include <string.h>

/* ---- Parameter names ---- */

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
        !kz_enum_name_find(&kz_entry_type_names, subcommand->entry_type,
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

/* Finds the name of the subcommand's parameter at index NUMBER, counted from 0. The positional
 * parameters come first, then the remaining fields of the ledger entry that the subcommand appends,
 * and then its other options. */
static bool find_name(const struct subcommand *subcommand, int number, char out[static NAME_SIZE])
{
    const struct kz_schema *schema = kz_cli_schema(subcommand);
    const char *positional = subcommand->positional;
    const char *options = subcommand->options;

    while (kz_cli_next_name(&positional, out)) {
        if (number-- == 0) return true;
    }
    for (unsigned i = 0; schema != NULL && i < schema->count; i++) {
        if (is_among(subcommand->positional, schema->fields[i].name)) continue;
        if (number-- > 0) continue;
        (void)snprintf(out, NAME_SIZE, "%s", schema->fields[i].name);
        return true;
    }
    while (kz_cli_next_name(&options, out)) {
        if (number-- == 0) return true;
    }
    return false;
}

/* ---- Help texts ---- */

struct text {
    const char *name;
    const char *help;
    /* The placeholder for the value in the help, NULL to derive it from the field's type, or "" if
     * the option takes no value. */
    const char *value;
};

#define DETAILS_KINDERGARTEN_HELP "Kindergarten number (default: the territory's department)."

/* Help texts that apply to only one command. They override the general texts below. */
static const struct {
    const char *command;
    struct text text;
} command_texts[] = {
    {"actor add",
     {"role", "Role to give to the key.",
      "administrator|clerk|kindergarten|portal|auditor|operator"}},
    {"actor add",
     {"territory", "Territory, required for clerk and kindergarten (default: 0, all).", "NUMBER"}},
    {"actor add",
     {"kindergarten", "Kindergarten number, only for the role kindergarten.", "NUMBER"}},
    {"actor revoke",
     {"key_hash", "Hash of the key, its first 16 digits, or the number of one of its actors.",
      "HEX"}},
    {"actor set", {"territory", "Territory in which the actor may act, or 0 for all.", NULL}},
    {"actor set",
     {"kindergarten", "Kindergarten number, only for the role kindergarten (default: 0).", NULL}},
    {"apply", {"code", "Family code to use (default: generate and print one).", "DIGITS"}},
    {"secret", {"code", "Family code to use (default: generate and print one).", "DIGITS"}},
    {"kindergarten set", {"open", "Whether the kindergarten accepts children.", NULL}},
    {"pseudonyms accept",
     {"fingerprint",
      "Output of `kezek-gateway keys --fingerprint`. Children who applied under other keys can "
      "then apply twice.",
      "TEXT"}},
    {"snapshot save", {"directory", "New directory for the snapshot.", "DIR"}},
    {"snapshot save",
     {"data", "Copy from a stopped node's or gateway's directory instead of the cluster.", "DIR"}},
    {"snapshot restore", {"directory", "Snapshot, or data directory of a node or gateway.", "DIR"}},
    {"snapshot restore",
     {"cluster", "Voters of the new cluster (default: those in the ledger).", "1=HOST:PORT,…"}},
    {"snapshot restore",
     {"data", "The node's data directory (default: the one in --config).", "DIR"}},
    {"member add",
     {"node", "ID, peer address and public key of the new node.", "ID=HOST:PORT[#KEY]"}},
    {"wish",
     {"first", "First choice of kindergarten. Omit all choices to remove the wishes.", NULL}},
    {"twin",
     {"evidence", "Salted hash of the document that the clerk saw (default: zeros).", NULL}},
    {"redate",
     {"applied_at", "Time, such as 2025-09-01T09:30. A date alone means the end of that day.",
      "WHEN"}},
    {"redate", {"evidence", "Salted hash of the documents that prove the date.", NULL}},
    {"attend", {"evidence", "Salted hash of the document that proves the place.", NULL}},
    {"identify", {"evidence", "Salted hash of the documents that prove the identity.", NULL}},
    {"details set",
     {"file", "JSON object of up to 3,072 bytes without indentation, or - for standard input.",
      "FILE"}},
    {"details set", {"kindergarten", DETAILS_KINDERGARTEN_HELP, "NUMBER"}},
    {"details show", {"kindergarten", DETAILS_KINDERGARTEN_HELP, "NUMBER"}},
    {"details remove", {"kindergarten", DETAILS_KINDERGARTEN_HELP, "NUMBER"}},
    {"children", {"kindergarten", "Kindergarten number.", "NUMBER"}},
    {"queue",
     {"count", "Number of applications to list (default: 100 in a table, otherwise all).",
      "NUMBER"}},
};

static const struct text texts[] = {
    {"access_days", "Days during which only the called families can claim.", NULL},
    {"access_unit", "Kind of days that --access-days counts.", NULL},
    {"activity", "Add the index and time of each key's latest entry. Reads the whole ledger.", ""},
    {"administrator", "Key hash of a new administrator (64 hex digits), if all keys are lost.",
     "HEX"},
    {"all_members",
     "Query all current members, even if endpoints are named, and fail if the membership cannot be "
     "confirmed.",
     ""},
    {"application", "Application number, as shown on the receipt.", "NUMBER"},
    {"at", "Query the state as of an entry index, date or time (2024-05-14T07:00).", "INDEX"},
    {"applied_at", "Date from a register, such as 2025-09-01 or 2025-09-01T09:30 (default: now).",
     "WHEN"},
    {"birth_year", "The child's year of birth.", "YEAR"},
    {"by_wishes", "Whether places are assigned by families' wishes.", NULL},
    {"category", "Category, which determines the child's priority.", NULL},
    {"child", "The child's pseudonym, which the gateway derives from the identity number.", NULL},
    {"client", "Address at which the node accepts clients.", "HOST:PORT"},
    {"cluster", "Peer addresses of all nodes.", "1=HOST:PORT,…"},
    {"cluster_id", "ID of the new cluster, 32 hex digits (default: generated).", "HEX"},
    {"code", "Family code of 40 digits.", "DIGITS"},
    {"config", "The node's configuration file (default: /etc/kezek/kezekd.conf).", "FILE"},
    {"count", "Number of items.", "NUMBER"},
    {"data", "Directory that contains the ledger.", "DIR"},
    {"date", "Date to declare.", NULL},
    {"directory", "Directory that contains the ledger.", "DIR"},
    {"evening", "Time at which reported places are published.", NULL},
    {"evidence", "Salted hash of the document that the clerk saw (default: zeros).", NULL},
    {"fifth", "Fifth choice.", NULL},
    {"file", "JSON Lines file, or - for standard input.", "FILE"},
    {"first", "First position to list (default: 1).", "NUMBER"},
    {"first_priority", "Calls for first_priority children in each cycle.", NULL},
    {"fourth", "Fourth choice.", NULL},
    {"from", "First entry to print, or 1 for all (default: only new entries).", "INDEX"},
    {"general", "Calls for general children in each cycle.", NULL},
    {"group", "Children to list (default: attending).", "attending|arriving|wishing"},
    {"halted", "Whether the publication of places is suspended.", NULL},
    {"id", "Request id of 32 hex digits.", "HEX"},
    {"key_hash", "Hash of the actor's key (64 hex digits), as printed by `kezek key show`.", "HEX"},
    {"kind", "Kind of queue.", "ordinary|correctional"},
    {"kindergarten", "Kindergarten number.", NULL},
    {"last_day", "New last day, at most 30 days from today.", NULL},
    {"morning", "Time from which published places can be claimed.", NULL},
    {"name", "Name of up to 120 Latin or 60 Cyrillic letters.", NULL},
    {"node", "Node ID.", "ID"},
    {"number", "Actor number.", NULL},
    {"open", NULL, NULL},
    {"places", "Number of places.", NULL},
    {"referral_days", "Working days that a family has to bring its documents.", NULL},
    {"register_closed", "Refuse applications with earlier dates. This cannot be undone.", NULL},
    {"replaces", "ID of the lost node that the new node replaces.", "ID"},
    {"role", "The actor's role. The role none revokes its access.", NULL},
    {"second", "Second choice.", NULL},
    {"secret_hash", "Hash of a family code that was generated elsewhere.", NULL},
    {"stop_list_days", "Days for which an application is paused after its referral lapses.", NULL},
    {"territory", "Territory number.", "NUMBER"},
    {"third", "Third choice.", NULL},
    {"to", "Last entry to print.", "INDEX"},
    {"transfers",
     "Whether attending children may ask for another kindergarten. Requires --by-wishes.", NULL},
    {"twin", "The twin's application number, or 0 to remove the link.", "NUMBER"},
    {"until", "End date of the rest, from tomorrow to 1,100 days from today.", NULL},
    {"unused_limit", "Unused turns after which an application rests, or 0 for no limit.", NULL},
    {"utc_offset_minutes", "Minutes ahead of UTC. Enter a change on the evening before it applies.",
     NULL},
    {"working", "Whether the date is a working day.", NULL},
};

bool kz_cli_is_flag(const char *name, size_t size)
{
    for (unsigned i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        char option[NAME_SIZE];
        kz_cli_option_name(texts[i].name, option);
        if (strlen(option) == size && memcmp(option, name, size) == 0)
            return texts[i].value != NULL && texts[i].value[0] == '\0';
    }
    return false;
}

static const struct text *find_text(const struct subcommand *subcommand, const char *name)
{
    static const struct text none;
    for (unsigned i = 0; i < sizeof command_texts / sizeof command_texts[0]; i++) {
        bool is_own = strcmp(command_texts[i].command, subcommand->name) == 0;
        if (is_own && strcmp(command_texts[i].text.name, name) == 0) return &command_texts[i].text;
    }
    for (unsigned i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(texts[i].name, name) == 0) return &texts[i];
    }
    return &none;
}

bool kz_cli_describe(const struct subcommand *subcommand, int number,
                     struct parameter_description *out)
{
    char name[NAME_SIZE];
    if (!find_name(subcommand, number, name)) return false;

    const struct text *text = find_text(subcommand, name);
    const struct kz_field *field = find_field(kz_cli_schema(subcommand), name);
    *out = (struct parameter_description){.help = text->help == NULL ? "" : text->help};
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
