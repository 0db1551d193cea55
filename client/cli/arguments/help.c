/* SPDX-License-Identifier: Apache-2.0 */
/* The help pages, and the error message for an unknown command. ops/cmake/manual and ops/reference
 * depend on the layout of the help pages. */
#include "client/cli/cli.h"

#include "client/common/process/option_parser.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define GIVEN_SIZE_MAX 80

/* ---- Help ---- */

/* Prints the option NAME, which has no dashes, with its description. */
static void print_option(FILE *out, const char *name, const char *value, const char *help)
{
    char option[NAME_SIZE + 2];

    (void)snprintf(option, sizeof option, "%s%s", name[1] == '\0' ? "-" : "--", name);
    kz_option_print_help(option, value, help, HELP_WIDTH, out);
}

void kz_cli_print_global_option(const char *name)
{
    const struct common_option *option = kz_cli_find_global(name, strlen(name));
    print_option(stdout, name, option->value == NULL ? "" : option->value, option->help);
}

static void print_command(FILE *out, const struct subcommand *command)
{
    (void)fprintf(out, "  %-19s  %s\n", command->name, command->help);
}

static bool is_in_group(const char *name, const char *word)
{
    return strncmp(name, word, strlen(word)) == 0 && name[strlen(word)] == ' ';
}

bool kz_cli_print_group_help(const char *word)
{
    bool any = false;

    for (int i = 0; i < kz_subcommand_count; i++) {
        if (!is_in_group(kz_subcommands[i].name, word)) continue;
        print_command(stdout, &kz_subcommands[i]);
        any = true;
    }
    return any;
}

/* Returns the heading to print before COMMAND in the help's list of commands, or NULL if COMMAND is
 * not the first of its group. */
static const char *heading_of(const char *command)
{
    static const struct {
        const char *command, *heading;
    } headings[] = {
        {"territory set", "territories and actors"},
        {"apply", "applications"},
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
    (void)fputs("kezek: command-line client for the kindergarten queue's ledger\n\n"
                "usage: kezek COMMAND [ARGUMENT…] [--option value…]\n",
                out);
    for (int i = 0; i < kz_subcommand_count; i++) {
        const char *heading = heading_of(kz_subcommands[i].name);
        if (heading != NULL) (void)fprintf(out, "\n%s:\n", heading);
        print_command(out, &kz_subcommands[i]);
    }
    (void)fputs("\n`kezek help COMMAND` shows a command's options.\n\nglobal options:\n", out);
    for (int i = 0; i < kz_common_option_count; i++) {
        const struct common_option *option = &kz_common_options[i];
        print_option(out, option->name, option->value == NULL ? "" : option->value, option->help);
    }
    (void)fputs("\nexit codes: 0 success, 1 refused by the rules or failed, 2 wrong usage,\n"
                "            3 no response or unknown outcome, 4 not found,\n"
                "            5 conflict or duplicate, 6 not allowed, 7 verification failed\n",
                out);
}

static const char load_help[] =
    "\nEach line is one command, with its type, the fields of that type and a unique\n"
    "request id. The request ids make it safe to load the same file again. A line that\n"
    "names a missing territory or kindergarten is not sent, and keeps its id. Other\n"
    "refused lines need new ids. This example imports a child from a register:\n\n"
    "{\"request\": \"5b2d8e7f1a4c4d3e9f0b6c8a2d1e7f44\", \"type\": \"application\", "
    "\"territory\": 3, \"birth_year\": 2021, \"kind\": \"ordinary\", \"category\": \"general\", "
    "\"child\": \"000000000000000000000000000000c1\", \"applied_at\": 1756666800000}\n\n"
    "The fields of a type are the options of its command (see `kezek help apply`),\n"
    "with _ in place of -. If a child appears twice, the date on the first line is\n"
    "used, so sort the lines by date and then by their number in the register.\n\n"
    "After the import, close the register: kezek policy set N --register-closed true\n"
    "Until then, clerks can enter any earlier date. `kezek-audit findings` lists such\n"
    "entries.\n\n"
    "Times are in milliseconds since 1970. docs/reference/ledger-format.md lists all\n"
    "types and their fields. With -o json, each command prints its own line.\n";

void kz_cli_print_subcommand_help(const struct subcommand *subcommand)
{
    struct parameter_description parameter;

    (void)printf("usage: %s %s%s%s\n\n%s\n", program_invocation_short_name, subcommand->name,
                 subcommand->usage[0] == '\0' ? "" : " ", subcommand->usage, subcommand->help);
    if (strcmp(subcommand->name, "load") == 0) (void)fputs(load_help, stdout);
    for (int i = 0; kz_cli_describe(subcommand, i, &parameter); i++) {
        if (i == 0) {
            (void)fputs(subcommand->positional == NULL
                            ? "\noptions:\n"
                            : "\noptions (positional arguments set the first ones):\n",
                        stdout);
        }
        print_option(stdout, parameter.option, parameter.value, parameter.help);
    }
}

/* ---- Unknown commands ---- */

/* Lists the two-word commands whose first word is WORD on standard error. Returns true if there are
 * any. */
static bool list_group(const char *word)
{
    bool any = false;

    for (int i = 0; i < kz_subcommand_count; i++) {
        const char *name = kz_subcommands[i].name;
        if (!is_in_group(name, word)) continue;
        (void)fprintf(stderr, "%s %s", any ? "," : "; available commands:", name);
        any = true;
    }
    return any;
}

int kz_cli_unknown_command(const char *const *arguments, int count)
{
    const char *names[96];
    char given[GIVEN_SIZE_MAX];

    KZ_ASSERT(kz_subcommand_count <= (int)(sizeof names / sizeof names[0]));
    (void)snprintf(given, sizeof given, "%s%s%s", arguments[0], count > 1 ? " " : "",
                   count > 1 ? arguments[1] : "");
    (void)fprintf(stderr, "kezek: unknown command \"%s\"", kz_utf8_repair(given));
    if (!list_group(arguments[0])) {
        for (int i = 0; i < kz_subcommand_count; i++)
            names[i] = kz_subcommands[i].name;
        const char *nearest = kz_cli_suggest(arguments[0], names, kz_subcommand_count);
        if (nearest[0] == '\0') nearest = kz_cli_suggest(given, names, kz_subcommand_count);
        if (nearest[0] != '\0') (void)fprintf(stderr, "; did you mean \"%s\"?", nearest);
    }
    (void)fputs("\n`kezek help` lists the commands; `kezek-audit` has explain and verify\n",
                stderr);
    return EXIT_USAGE;
}
