/* SPDX-License-Identifier: Apache-2.0 */
#include "client/audit/audit.h"
#include "client/audit/when_option.h"
#include "client/common/i18n/catalogue.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OPTION_COUNT_MAX 16

static const char lines_help[] =
    "\nEach line is an entry, as `export` writes it:\n\n"
    "{\"index\": 1, \"time\": 1756699200000, \"type\": \"membership\"}\n"
    "{\"index\": 2, \"time\": 1756699200000, \"type\": \"territory\", \"territory\": 3, \"name\": "
    "\"Алматы\", \"utc_offset_minutes\": 300}\n\n"
    "Indexes begin with 1 and have no gap. Times are milliseconds since 1970, and never fall. All\n"
    "fields of a type must be there, `evidence` and `secret_hash` too: "
    "docs/reference/ledger-format.md lists them.\n"
    "To put an older register into a running cluster, see `kezek help load`, which needs fewer.\n";

static const char when_help[] =
    "\nWHEN is the number of an entry, or a time: 2024-05-14, 2024-05-14T07:00, or with an\n"
    "offset 2024-05-14T07:00+05:00. A time means all entries of that day or minute: --from\n"
    "begins with the first of them, --to and --at end with the last. Without an offset it is\n"
    "the local time of the territory that the command is about, else of the ledger's first.\n";

static const struct kz_option *find(const struct kz_option *options, size_t option_count,
                                    const char *word, size_t size)
{
    for (size_t i = 0; i < option_count; i++) {
        if (strlen(options[i].name) == size && memcmp(options[i].name, word, size) == 0) {
            return &options[i];
        }
    }
    return NULL;
}

static bool read_number(const struct kz_option *option, const char *text)
{
    char *end = NULL;
    errno = 0;
    uint64_t number = strtoull(text, &end, 10);
    bool is_number = text[0] >= '0' && text[0] <= '9' && *end == 0 && errno == 0;
    if (!is_number || number < option->min || number > option->max) {
        kz_report("%s is a number from %" PRIu64 " to %" PRIu64 ", not \"%s\"", option->name,
                  option->min, option->max, text);
        return false;
    }
    *(uint64_t *)option->out = number;
    return true;
}

static bool take(const struct kz_option *option, const char *text)
{
    if (option->form == KZ_OPTION_NUMBER) return read_number(option, text);
    if (option->form == KZ_OPTION_POINT) {
        if (kz_point_parse(text, option->out)) return true;
        kz_report("%s is " KZ_POINT_FORMS ", not \"%s\"", option->name, text);
        return false;
    }
    *(const char **)option->out = text;
    return true;
}

/* Reads the option at ARGUMENTS[*I], and leaves *I at the last word that belongs to it. */
static const struct kz_option *read_one(const struct kz_option *options, size_t option_count,
                                        int count, char **arguments, int *i)
{
    const char *word = arguments[*i];
    const char *equals = strchr(word, '=');
    size_t size = equals == NULL ? strlen(word) : (size_t)(equals - word);
    const struct kz_option *option = find(options, option_count, word, size);
    if (option == NULL && word[0] != '-') {
        option = find(options, option_count, "FILE", 4);
        if (option == NULL && word[0] >= '0' && word[0] <= '9')
            option = find(options, option_count, "--application", strlen("--application"));
        if (option != NULL) return take(option, word) ? option : NULL;
    }
    if (option == NULL) {
        kz_report(word[0] == '-' ? "\"%s\" is no option of this command"
                                 : "an option is missing before \"%s\"",
                  word);
        return NULL;
    }
    const char *value = equals == NULL ? NULL : equals + 1;
    if (value == NULL && *i + 1 < count) value = arguments[++*i];
    if (value == NULL || *value == 0) {
        kz_report("%s has no value", option->name);
        return NULL;
    }
    return take(option, value) ? option : NULL;
}

static bool read_all(const struct kz_option *options, size_t option_count, int count,
                     char **arguments)
{
    bool given[OPTION_COUNT_MAX] = {false};
    for (int i = 0; i < count; i++) {
        const struct kz_option *option = read_one(options, option_count, count, arguments, &i);
        if (option == NULL) return false;
        if (given[option - options]) {
            kz_report("%s is given twice", option->name);
            return false;
        }
        given[option - options] = true;
    }
    for (size_t i = 0; i < option_count; i++) {
        if (options[i].required && !given[i]) {
            kz_report("%s is missing", options[i].name);
            return false;
        }
    }
    return true;
}

bool kz_options_read(const struct kz_audit_command *self, const struct kz_option *options,
                     size_t option_count, int count, char **arguments, int *out_exit)
{
    for (int i = 0; i < count; i++) {
        if (strcmp(arguments[i], "--help") != 0) continue;
        (void)printf("usage: kezek-audit %s %s\n\n%s\n", self->name, self->usage, self->help);
        if (strstr(self->usage, "WHEN") != NULL) (void)fputs(when_help, stdout);
        if (strcmp(self->name, "import") == 0) (void)fputs(lines_help, stdout);
        *out_exit = KZ_EXIT_OK;
        return false;
    }
    if (read_all(options, option_count, count, arguments)) return true;
    (void)fprintf(stderr, "usage: kezek-audit %s %s\n", self->name, self->usage);
    *out_exit = KZ_EXIT_USAGE;
    return false;
}

struct kz_catalogue *kz_options_language(const char **language)
{
    if (strcmp(*language, "kz") == 0)
        *language = "kk"; /* the country's code, in place of its own */
    struct kz_catalogue *catalogue = kz_catalogue_open(*language);
    if (catalogue == NULL) kz_report("--lang is kk, ru or en, not \"%s\"", *language);
    return catalogue;
}
