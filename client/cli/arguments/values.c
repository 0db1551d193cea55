/* SPDX-License-Identifier: Apache-2.0 */
/* Lookup and parsing of the parameter values that were given on the command line. */
#include "client/cli/cli.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

const char *kz_cli_value(const struct cli *cli, const char *name)
{
    for (int i = 0; i < cli->parameter_count; i++) {
        if (strcmp(cli->parameters[i].name, name) == 0) return cli->parameters[i].value;
    }
    return NULL;
}

bool kz_cli_number(const char *text, const char *name, uint64_t min, uint64_t max,
                   uint64_t *out_number)
{
    char option[NAME_SIZE];
    char *end;
    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    bool is_number = errno == 0 && text[0] >= '0' && text[0] <= '9' && *end == '\0';
    if (!is_number || number < min || number > max) {
        kz_cli_option_name(name, option);
        (void)kz_cli_fail(EXIT_USAGE, "--%s: \"%s\" is not a number from %llu to %llu", option,
                          text, (unsigned long long)min, (unsigned long long)max);
        return false;
    }
    *out_number = number;
    return true;
}

bool kz_cli_number_value(const struct cli *cli, const char *name, uint64_t min, uint64_t max,
                         uint64_t *out_number)
{
    const char *value = kz_cli_value(cli, name);
    return value == NULL || kz_cli_number(value, name, min, max, out_number);
}
