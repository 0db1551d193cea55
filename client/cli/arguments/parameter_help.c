/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the parameters of a subcommand with their descriptions, for the help pages, the manual
 * page, shell completion and the validation of options. */
#include "client/cli/cli.h"

#include "client/cli/arguments/parameter_texts.h"
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <string.h>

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

bool kz_cli_describe(const struct subcommand *subcommand, int number,
                     struct parameter_description *out)
{
    char name[NAME_SIZE];
    if (!find_name(subcommand, number, name)) return false;

    const struct kz_parameter_text *text = kz_parameter_text_find(subcommand->name, name);
    const struct kz_field *field = find_field(kz_cli_schema(subcommand), name);
    /* A new option, or a new field of an entry type, needs a row in parameter_texts.c. */
    KZ_ASSERT(text != NULL);
    KZ_ASSERT(text->value != NULL || field != NULL);
    *out = (struct parameter_description){.help = text->help};
    kz_cli_option_name(name, out->option);
    if (text->value != NULL) {
        (void)snprintf(out->value, sizeof out->value, "%s", text->value);
    } else {
        kz_field_usage(field, out->value);
    }
    return true;
}

bool kz_cli_is_flag(const char *name, size_t size)
{
    char parameter[NAME_SIZE] = "";

    if (size >= sizeof parameter) return false;
    for (size_t i = 0; i < size; i++)
        parameter[i] = name[i] == '-' ? '_' : name[i];
    const struct kz_parameter_text *text = kz_parameter_text_find("", parameter);
    return text != NULL && text->value != NULL && text->value[0] == '\0';
}

void kz_cli_option_name(const char *name, char out[static NAME_SIZE])
{
    (void)snprintf(out, NAME_SIZE, "%s", name);
    for (char *letter = out; *letter != '\0'; letter++) {
        if (*letter == '_') *letter = '-';
    }
}
