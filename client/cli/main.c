/* SPDX-License-Identifier: Apache-2.0 */
/* The entry point of `kezek`, the command-line client. It parses the arguments and runs a
 * subcommand. */
#include "client/cli/cli.h"

#include "log/files/standard_streams.h"

#include <stdio.h>
#include <string.h>

static int help(const char *const *arguments, int count)
{
    int used;
    if (count == 0) {
        kz_cli_print_help(stdout);
        return EXIT_OK;
    }
    const struct subcommand *subcommand = kz_cli_find(arguments, count, &used);
    if (subcommand == NULL) return kz_cli_unknown_command(arguments, count);

    kz_cli_print_subcommand_help(subcommand);
    return EXIT_OK;
}

static int run(int argc, char **argv)
{
    struct cli cli;
    int used;

    if (!kz_cli_read(&cli, argc - 1, argv + 1)) return EXIT_USAGE;
    if (cli.version) {
        (void)puts("kezek " KZ_VERSION);
        return EXIT_OK;
    }
    if (cli.help) return help(cli.arguments, cli.argument_count);
    if (cli.argument_count == 0) {
        kz_cli_print_help(stderr);
        return EXIT_USAGE;
    }
    if (strcmp(cli.arguments[0], "help") == 0)
        return help(cli.arguments + 1, cli.argument_count - 1);
    if (strcmp(cli.arguments[0], "complete") == 0) {
        return kz_cli_complete(cli.arguments + 1, cli.argument_count - 1);
    }

    const struct subcommand *subcommand = kz_cli_find(cli.arguments, cli.argument_count, &used);
    if (subcommand == NULL) return kz_cli_unknown_command(cli.arguments, cli.argument_count);
    if (!kz_cli_bind(&cli, subcommand, used)) return EXIT_USAGE;
    return subcommand->run(&cli, subcommand);
}

int main(int argc, char **argv)
{
    kz_streams_ensure_open();
    return kz_streams_finish("kezek", run(argc, argv));
}
