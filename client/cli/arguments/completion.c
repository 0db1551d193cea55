/* SPDX-License-Identifier: Apache-2.0 */
/* What a shell offers for an unfinished command line. The scripts of completion/ ask the program
 * itself, so they never know less than it does:
 *
 *     kezek complete -- queue 1 2021 ord      prints      ordinary
 *
 * A line is a word, and behind a tab what it means. The line ":files" leaves it to the shell to
 * offer files. */
#include "client/cli/cli.h"

#include <stdio.h>
#include <string.h>

static void offer(const char *begun, const char *word, const char *meaning)
{
    if (strncmp(word, begun, strlen(begun)) != 0) return;
    (void)printf("%s%s%s\n", word, meaning[0] == '\0' ? "" : "\t", meaning);
}

/* Offers what VALUE names: "true|false", a file; nothing for a number. */
static void offer_value(const char *begun, const char *value)
{
    char word[VALUE_SIZE];

    if (strncmp(value, "FILE", 4) == 0 || strncmp(value, "DIR", 3) == 0) (void)puts(":files");
    for (const char *next = value; strchr(value, '|') != NULL && *next != '\0';) {
        size_t size = strcspn(next, "|");
        (void)snprintf(word, sizeof word, "%.*s", (int)size, next);
        offer(begun, word, "");
        next += size + (next[size] == '|');
    }
}

/* Finds the value that the option OPTION ("--kind") takes. Returns: false when it takes none. */
static bool find_value(const struct subcommand *subcommand, const char *option,
                       char out[static VALUE_SIZE])
{
    struct described parameter;
    const char *name = option + strspn(option, "-");

    if (option[0] != '-') return false;
    for (int i = 0; i < kz_common_option_count; i++) {
        if (strcmp(kz_common_options[i].name, name) != 0) continue;
        if (kz_common_options[i].value == NULL) return false;
        (void)snprintf(out, VALUE_SIZE, "%s", kz_common_options[i].value);
        return true;
    }
    for (int i = 0; subcommand != NULL && kz_cli_describe(subcommand, i, &parameter); i++) {
        if (strcmp(parameter.option, name) != 0) continue;
        (void)snprintf(out, VALUE_SIZE, "%s", parameter.value);
        return true;
    }
    return false;
}

static void offer_options(const struct subcommand *subcommand, const char *begun)
{
    struct described parameter;
    char option[NAME_SIZE + 2];

    for (int i = 0; subcommand != NULL && kz_cli_describe(subcommand, i, &parameter); i++) {
        (void)snprintf(option, sizeof option, "--%s", parameter.option);
        offer(begun, option, parameter.help);
    }
    for (int i = 0; i < kz_common_option_count; i++) {
        const struct common_option *common = &kz_common_options[i];
        (void)snprintf(option, sizeof option, "%s%s", common->name[1] == '\0' ? "-" : "--",
                       common->name);
        offer(begun, option, common->help);
    }
}

/* Offers the commands, or behind FIRST ("member") the second words of those that have two. */
static void offer_commands(const char *first, const char *begun)
{
    const char *last = "";
    for (int i = 0; i < kz_subcommand_count; i++) {
        const struct subcommand *it = &kz_subcommands[i];
        size_t size = strcspn(it->name, " ");
        char word[NAME_SIZE];
        (void)snprintf(word, sizeof word, "%.*s", (int)size, it->name);
        if (first != NULL && strcmp(first, word) == 0 && it->name[size] != '\0') {
            offer(begun, it->name + size + 1, it->help);
        } else if (first == NULL && it->name[size] == '\0') {
            offer(begun, word, it->help);
        } else if (first == NULL && strncmp(last, it->name, size + 1) != 0) {
            offer(begun, word, "");
        }
        last = it->name;
    }
}

/* Offers values of the parameter that the word behind PLACE others stands for. */
static void offer_word(const struct subcommand *subcommand, int place, const char *begun)
{
    struct described parameter;
    const char *names = subcommand->words;
    char name[NAME_SIZE];

    for (int i = 0; kz_cli_next_name(&names, name); i++) {
        if (i == place && kz_cli_describe(subcommand, i, &parameter)) {
            offer_value(begun, parameter.value);
        }
    }
}

int kz_cli_complete(const char *const *words, int count)
{
    const char *plain[PARAMETERS_MAX]; /* what is neither an option nor its value */
    char value[VALUE_SIZE] = "";
    bool is_value = false;
    int used = 0;
    int place = 0;
    if (count > 1 && strcmp(words[0], "help") == 0) { /* it is followed by a command too */
        words++;
        count--;
    }
    if (count == 0) return EXIT_OK;

    const char *begun = words[count - 1];
    const struct subcommand *subcommand = NULL;
    for (int i = 0; i < count - 1; i++) {
        if (!is_value && words[i][0] != '-' && place < PARAMETERS_MAX) {
            plain[place++] = words[i];
            if (subcommand == NULL) subcommand = kz_cli_find(plain, place, &used);
        }
        is_value = !is_value && find_value(subcommand, words[i], value);
    }
    if (is_value) {
        offer_value(begun, value);
    } else if (begun[0] == '-') {
        offer_options(subcommand, begun);
    } else if (subcommand != NULL) {
        offer_word(subcommand, place - used, begun);
    } else if (place < 2) {
        offer_commands(place == 0 ? NULL : plain[0], begun);
    }
    return EXIT_OK;
}
