/* SPDX-License-Identifier: Apache-2.0 */
/* The command line. Options may stand anywhere, as "--name value" or "--name=value". All but the
 * common flags have a value, so words and values can be told apart before the subcommand is known.
 */
#include "client/cli/cli.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CANDIDATES_MAX 48

/* ---- Reading ---- */

static bool add_parameter(struct cli *cli, const char *name, size_t size, const char *value)
{
    struct parameter *parameter = &cli->parameters[cli->parameter_count];

    if (cli->parameter_count == PARAMETERS_MAX || size >= sizeof parameter->name) {
        (void)kz_cli_fail(EXIT_USAGE, "no command has an option --%.*s", (int)size, name);
        return false;
    }
    memset(parameter->name, 0, sizeof parameter->name);
    for (size_t i = 0; i < size; i++)
        parameter->name[i] = name[i] == '-' ? '_' : name[i];
    if (kz_cli_value(cli, parameter->name) != NULL) {
        (void)kz_cli_fail(EXIT_USAGE, "%.*s is given twice", (int)size, name);
        return false;
    }
    parameter->value = value;
    cli->parameter_count++;
    return true;
}

static const struct common_option *find_common(const char *name, size_t size)
{
    for (int i = 0; i < kz_common_option_count; i++) {
        const struct common_option *option = &kz_common_options[i];
        if (strlen(option->name) == size && memcmp(option->name, name, size) == 0) return option;
    }
    return NULL;
}

/* Returns: whether any command has a parameter of that option's name. */
static bool is_known(const char *name, size_t size)
{
    struct described parameter;

    for (int i = 0; i < kz_subcommand_count; i++) {
        for (int j = 0; kz_cli_describe(&kz_subcommands[i], j, &parameter); j++) {
            bool has_size = strlen(parameter.option) == size;
            if (has_size && memcmp(parameter.option, name, size) == 0) return true;
        }
    }
    return false;
}

/* Reads the option at WORDS[*I], and leaves *I at the last word that belongs to it. */
static bool read_option(struct cli *cli, int count, char **words, int *i)
{
    const char *word = words[*i];
    const char *name = word + 1 + (word[1] == '-');
    const char *value = word[1] == '-' ? strchr(name, '=') : NULL;
    size_t size = value == NULL ? strlen(name) : (size_t)(value - name);
    const struct common_option *option =
        strcmp(word, "-h") == 0 ? find_common("help", 4) : find_common(name, size);

    if (option != NULL && option->value == NULL && value == NULL) return option->read(cli, NULL);
    if (value == NULL && *i + 1 == count) {
        (void)kz_cli_fail(EXIT_USAGE,
                          option != NULL || is_known(name, size) ? "%s: no value follows"
                                                                 : "no command has an option %s",
                          word);
        return false;
    }
    value = value == NULL ? words[++*i] : value + 1;
    return option != NULL && option->value != NULL ? option->read(cli, value)
                                                   : add_parameter(cli, name, size, value);
}

bool kz_cli_read(struct cli *cli, int count, char **words)
{
    *cli = (struct cli){
        .format = isatty(STDOUT_FILENO) ? FORMAT_TABLE : FORMAT_SIMPLE,
        .words = (const char *const *)words,
    };
    bool options_ended = false;

    for (int i = 0; i < count; i++) {
        char *word = words[i];
        if (options_ended || word[0] != '-' || word[1] == '\0') {
            words[cli->word_count++] = word;
        } else if (strcmp(word, "--") == 0) {
            options_ended = true;
        } else if (!read_option(cli, count, words, &i)) {
            return false;
        }
    }
    if (cli->endpoints == NULL && cli->cluster_file == NULL) {
        cli->endpoints = getenv("KEZEK_ENDPOINTS");
        cli->cluster_file = getenv("KEZEK_CLUSTER_FILE");
        if (cli->cluster_file != NULL && cli->cluster_file[0] == '\0') cli->cluster_file = NULL;
    }
    return true;
}

/* ---- Binding ---- */

/* Says that there is no such option, and which one is nearest. */
static bool fail_unknown_option(const struct subcommand *subcommand, const char *name)
{
    struct described all[CANDIDATES_MAX];
    const char *candidates[CANDIDATES_MAX];
    char given[NAME_SIZE];
    int count = 0;

    for (; count < kz_common_option_count; count++)
        candidates[count] = kz_common_options[count].name;
    for (int i = 0; count < CANDIDATES_MAX && kz_cli_describe(subcommand, i, &all[i]); i++)
        candidates[count++] = all[i].option;
    kz_cli_option_name(name, given);
    const char *near = kz_cli_nearest(given, candidates, count);
    (void)kz_cli_fail(EXIT_USAGE, "%s has no option --%s; %s%s%s: kezek help %s", subcommand->name,
                      given, near[0] == '\0' ? "" : "did you mean --", near,
                      near[0] == '\0' ? "see" : "? See", subcommand->name);
    return false;
}

static bool has_parameter(const struct subcommand *subcommand, const char *name)
{
    struct described described;
    char option[NAME_SIZE];

    kz_cli_option_name(name, option);
    for (int i = 0; kz_cli_describe(subcommand, i, &described); i++) {
        if (strcmp(described.option, option) == 0) return true;
    }
    return false;
}

bool kz_cli_bind(struct cli *cli, const struct subcommand *subcommand, int used)
{
    for (int i = 0; i < cli->parameter_count; i++) {
        if (!has_parameter(subcommand, cli->parameters[i].name)) {
            return fail_unknown_option(subcommand, cli->parameters[i].name);
        }
    }
    const char *names = subcommand->words;
    char name[NAME_SIZE];
    bool takes_more = names != NULL && strstr(names, "…") != NULL;

    cli->words += used;
    cli->word_count -= used;
    while (!takes_more && cli->word_count > 0 && kz_cli_next_name(&names, name)) {
        if (kz_cli_value(cli, name) != NULL) continue;
        if (!add_parameter(cli, name, strlen(name), cli->words[0])) return false;
        cli->words++;
        cli->word_count--;
    }
    if (takes_more || cli->word_count == 0) return true;

    (void)kz_cli_fail(EXIT_USAGE, "\"%s\" is one word too many; usage: %s %s %s", cli->words[0],
                      program_invocation_short_name, subcommand->name, subcommand->usage);
    return false;
}
