/* SPDX-License-Identifier: Apache-2.0 */
/* What there is, and what was probably meant. */
#include "client/cli/cli.h"

#include "statemachine/base/assert.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define GIVEN_SIZE_MAX 80

#define HELP_COLUMN 32

/* ---- Help ---- */

/* Prints "  --name VALUE", and the help behind it or, when that is long, below it. */
static void print_option(FILE *out, const char *name, const char *value, const char *help)
{
    int used = fprintf(out, "  %s%s%s%s", name[1] == '\0' ? "-" : "--", name,
                       value[0] == '\0' ? "" : " ", value);
    if (strstr(value, "…") != NULL) used -= 2; /* one column of three bytes */
    if (help[0] != '\0' && used + 2 > HELP_COLUMN) {
        (void)fputc('\n', out);
        used = 0;
    }
    if (help[0] != '\0') (void)fprintf(out, "%*s%s", HELP_COLUMN - used, "", help);
    (void)fputc('\n', out);
}

/* Returns: the heading above a command of the list; NULL for most. */
static const char *heading_of(const char *command)
{
    static const struct {
        const char *command, *heading;
    } headings[] = {
        {"territory set", "the town"},
        {"apply", "families"},
        {"vacancy", "places"},
        {"request", "the ledger"},
        {"key show", "keys and the cluster"},
    };
    for (unsigned i = 0; i < sizeof headings / sizeof headings[0]; i++) {
        if (strcmp(headings[i].command, command) == 0) return headings[i].heading;
    }
    return NULL;
}

void kz_cli_print_help(FILE *out)
{
    (void)fputs("kezek: the ledger of the kindergarten queue\n\n"
                "usage: kezek COMMAND [WORD…] [--option value…]\n",
                out);
    for (int i = 0; i < kz_subcommand_count; i++) {
        const char *heading = heading_of(kz_subcommands[i].name);
        if (heading != NULL) (void)fprintf(out, "\n%s:\n", heading);
        (void)fprintf(out, "  %-17s  %s\n", kz_subcommands[i].name, kz_subcommands[i].help);
    }
    (void)fputs("\n`kezek help COMMAND` shows a command's options.\n\noptions of every command:\n",
                out);
    for (int i = 0; i < kz_common_option_count; i++) {
        const struct common_option *option = &kz_common_options[i];
        print_option(out, option->name, option->value == NULL ? "" : option->value, option->help);
    }
    (void)fputs("\nexit codes: 0 ok, 1 refused by the rules or failed, 2 wrong usage,\n"
                "            3 no answer, or result not known, 4 not found,\n"
                "            5 conflict or duplicate, 6 not allowed, 7 verification failed\n",
                out);
}

static const char about_lines[] =
    "\nEach line is one command: its type, the fields of that type, and a request id of\n"
    "its own, by which the same file may be loaded again. This is a child of an older\n"
    "register.\n\n"
    "{\"request\": \"5b2d8e7f1a4c4d3e9f0b6c8a2d1e7f44\", \"type\": \"application\", "
    "\"territory\": 3, \"birth_year\": 2021, \"kind\": \"ordinary\", \"category\": \"general\", "
    "\"child\": \"000000000000000000000000000000c1\", \"applied_at\": 1756666800000}\n\n"
    "A type's fields are the options of its command (`kezek help apply`), with _ for -.\n"
    "A child may stand in a file twice: the date of the line that comes first counts. So\n"
    "sort by date, then by the number in the old register.\n"
    "When all is in, close the register: kezek policy set N --register-closed true\n"
    "Until then a clerk can enter any earlier date, which `kezek-audit findings` shows.\n\n"
    "Times are milliseconds since 1970. docs/reference/ledger-format.md lists all types with their "
    "fields,\n"
    "and each command prints its own line with -o json.\n";

void kz_cli_print_subcommand_help(const struct subcommand *subcommand)
{
    struct described parameter;

    (void)printf("usage: %s %s%s%s\n\n%s\n", program_invocation_short_name, subcommand->name,
                 subcommand->usage[0] == '\0' ? "" : " ", subcommand->usage, subcommand->help);
    if (strcmp(subcommand->name, "load") == 0) (void)fputs(about_lines, stdout);
    for (int i = 0; kz_cli_describe(subcommand, i, &parameter); i++) {
        if (i == 0) {
            (void)fputs(subcommand->words == NULL
                            ? "\noptions:\n"
                            : "\noptions (the words above stand for the first of them):\n",
                        stdout);
        }
        print_option(stdout, parameter.option, parameter.value, parameter.help);
    }
}

/* ---- What was meant ---- */

/* Lists the commands of two words that begin with WORD. Returns: whether there is one. */
static bool list_group(const char *word)
{
    size_t size = strlen(word);
    bool any = false;

    for (int i = 0; i < kz_subcommand_count; i++) {
        const char *name = kz_subcommands[i].name;
        if (strncmp(name, word, size) != 0 || name[size] != ' ') continue;
        (void)fprintf(stderr, "%s %s", any ? "," : "; there are:", name);
        any = true;
    }
    return any;
}

int kz_cli_unknown_command(const char *const *words, int count)
{
    const char *names[64];
    char given[GIVEN_SIZE_MAX];

    KZ_ASSERT(kz_subcommand_count <= (int)(sizeof names / sizeof names[0]));
    (void)snprintf(given, sizeof given, "%s", words[0]);
    (void)fprintf(stderr, "kezek: no command \"%s%s%s\"", words[0], count > 1 ? " " : "",
                  count > 1 ? words[1] : "");
    if (!list_group(words[0])) {
        for (int i = 0; i < kz_subcommand_count; i++)
            names[i] = kz_subcommands[i].name;
        const char *nearest = kz_cli_nearest(given, names, kz_subcommand_count);
        if (nearest[0] == '\0' && count > 1) {
            (void)snprintf(given, sizeof given, "%s %s", words[0], words[1]);
            nearest = kz_cli_nearest(given, names, kz_subcommand_count);
        }
        if (nearest[0] != '\0') (void)fprintf(stderr, "; did you mean \"%s\"?", nearest);
    }
    (void)fputs("\n`kezek help` lists the commands\n", stderr);
    return EXIT_USAGE;
}
