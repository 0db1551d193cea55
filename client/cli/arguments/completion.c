/* SPDX-License-Identifier: Apache-2.0 */
/* Shell completion. The scripts in client/cli/completion get their candidates from the program
 * itself, so they cannot become outdated:
 *
 *       kezek complete -- queue 1 2021 ord      prints      ordinary
 *
 * Each output line has a candidate, optionally followed by a tab and a description. The line
 * ":files" asks the shell to complete file names.
 */
#include "client/cli/cli.h"

#include <stdio.h>
#include <string.h>

static void offer(const char *prefix, const char *word, const char *description)
{
    if (strncmp(word, prefix, strlen(prefix)) != 0) return;
    (void)printf("%s%s%s\n", word, description[0] == '\0' ? "" : "\t", description);
}

/* Prints the completions for an option's value. VALUE is the placeholder from the help text. A list
 * such as "true|false" yields each alternative, FILE or DIR yields file names, and a number yields
 * nothing. */
static void offer_value(const char *prefix, const char *value)
{
    char word[VALUE_SIZE];

    if (strncmp(value, "FILE", 4) == 0 || strncmp(value, "DIR", 3) == 0) (void)puts(":files");
    for (const char *next = value; strchr(value, '|') != NULL && *next != '\0';) {
        size_t size = strcspn(next, "|");
        (void)snprintf(word, sizeof word, "%.*s", (int)size, next);
        offer(prefix, word, "");
        next += size + (next[size] == '|');
    }
}

/* Finds the placeholder for the value of OPTION, for example of "--kind". Returns false if OPTION
 * takes no value or is unknown. */
static bool find_value(const struct subcommand *subcommand, const char *option,
                       char out[static VALUE_SIZE])
{
    struct parameter_description parameter;
    const char *name = option + strspn(option, "-");

    if (option[0] != '-' || kz_cli_is_flag(name, strlen(name))) return false;
    const struct common_option *common = kz_cli_find_global(name, strlen(name));
    if (common != NULL && common->value != NULL) {
        (void)snprintf(out, VALUE_SIZE, "%s", common->value);
        return true;
    }
    for (int i = 0; subcommand != NULL && kz_cli_describe(subcommand, i, &parameter); i++) {
        if (strcmp(parameter.option, name) != 0) continue;
        (void)snprintf(out, VALUE_SIZE, "%s", parameter.value);
        return true;
    }
    return false;
}

static void offer_options(const struct subcommand *subcommand, const char *prefix)
{
    struct parameter_description parameter;
    char option[NAME_SIZE + 2];

    for (int i = 0; subcommand != NULL && kz_cli_describe(subcommand, i, &parameter); i++) {
        (void)snprintf(option, sizeof option, "--%s", parameter.option);
        offer(prefix, option, parameter.help);
    }
    for (int i = 0; i < kz_common_option_count; i++) {
        const struct common_option *common = &kz_common_options[i];
        (void)snprintf(option, sizeof option, "%s%s", common->name[1] == '\0' ? "-" : "--",
                       common->name);
        offer(prefix, option, common->help);
        if (strcmp(option, "-o") == 0) offer(prefix, "--output", common->help);
    }
}

/* Offers the first words of all commands. If FIRST is not NULL, for example "member", offers the
 * second words of the commands that begin with it. */
static void offer_commands(const char *first, const char *prefix)
{
    const char *last = "";
    for (int i = 0; i < kz_subcommand_count; i++) {
        const struct subcommand *command = &kz_subcommands[i];
        size_t size = strcspn(command->name, " ");
        char word[NAME_SIZE];
        (void)snprintf(word, sizeof word, "%.*s", (int)size, command->name);
        if (first != NULL && strcmp(first, word) == 0 && command->name[size] != '\0') {
            offer(prefix, command->name + size + 1, command->help);
        } else if (first == NULL && command->name[size] == '\0') {
            offer(prefix, word, command->help);
        } else if (first == NULL &&
                   (strcspn(last, " ") != size || strncmp(last, word, size) != 0)) {
            offer(prefix, word, "");
        }
        last = command->name;
    }
}

/* Offers the values of the positional parameter with the given INDEX, counted from 0. */
static void offer_positional(const struct subcommand *subcommand, int index, const char *prefix)
{
    struct parameter_description parameter;
    const char *names = subcommand->positional;
    char name[NAME_SIZE];

    for (int i = 0; kz_cli_next_name(&names, name); i++) {
        if (i == index && kz_cli_describe(subcommand, i, &parameter)) {
            offer_value(prefix, parameter.value);
        }
    }
}

int kz_cli_complete(const char *const *arguments, int count)
{
    const char *positional[PARAMETERS_MAX]; /* The positional arguments. */
    char value[VALUE_SIZE] = "";
    bool is_value = false;
    int used = 0;
    int index = 0;
    if (count > 1 && strcmp(arguments[0], "help") == 0) { /* Complete the command after "help". */
        arguments++;
        count--;
    }
    if (count == 0) return EXIT_OK;

    const char *prefix = arguments[count - 1];
    const struct subcommand *subcommand = NULL;
    for (int i = 0; i < count - 1; i++) {
        if (!is_value && arguments[i][0] != '-' && index < PARAMETERS_MAX) {
            positional[index++] = arguments[i];
            subcommand = kz_cli_find(positional, index, &used);
        }
        is_value = !is_value && find_value(subcommand, arguments[i], value);
    }
    if (is_value) {
        offer_value(prefix, value);
    } else if (prefix[0] == '-') {
        offer_options(subcommand, prefix);
    } else {
        if (subcommand != NULL) offer_positional(subcommand, index - used, prefix);
        if (index < 2) offer_commands(index == 0 ? NULL : positional[0], prefix);
    }
    return EXIT_OK;
}
