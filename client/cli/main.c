/* SPDX-License-Identifier: Apache-2.0 */
/* The entry point of `kezek`, the command-line client. It parses the arguments and runs a
 * subcommand. */
#include "client/cli/cli.h"

#include "client/common/crypto/program_start.h"
#include "log/files/standard_streams.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int help(const char *const *arguments, int count)
{
    int used;
    if (count == 0) {
        kz_cli_print_help(stdout);
        return EXIT_OK;
    }
    const struct subcommand *subcommand = kz_cli_find(arguments, count, &used);
    if (subcommand == NULL && count == 1 && kz_cli_print_group_help(arguments[0])) return EXIT_OK;
    if (subcommand == NULL) return kz_cli_unknown_command(arguments, count);

    kz_cli_print_subcommand_help(subcommand);
    return EXIT_OK;
}

/* In a town that kezek-setup made, the administrator's key belongs to root on the first machine. */
static void suggest_sudo(const struct cli *cli)
{
    bool is_default = cli->key_file == NULL && cli->cluster_file != NULL &&
                      strcmp(cli->cluster_file, DEFAULT_CLUSTER_FILE) == 0;

    if (is_default && access("/var/lib/kezek-setup", F_OK) == 0)
        (void)kz_cli_fail(EXIT_OK, "to act as an administrator, run `sudo kezek` on the town's "
                                   "first machine");
}

/* Only a command that writes exactly one entry uses --request, and `actor add` refuses it. */
static void warn_of_unused_request(const struct cli *cli, const struct subcommand *subcommand)
{
    bool is_used =
        subcommand->run == kz_cli_entry || subcommand->run == kz_cli_details_set ||
        subcommand->run == kz_cli_details_remove || subcommand->run == kz_cli_territory_open ||
        subcommand->run == kz_cli_pseudonyms_accept || subcommand->run == kz_cli_actor_add;

    if (!is_used && kz_has_request(cli->request))
        (void)kz_cli_fail(EXIT_OK, "--request is ignored, because `%s` takes no request id",
                          subcommand->name);
}

static int run(int argc, char **argv)
{
    struct cli cli;
    int used;

    if (!kz_cli_read(&cli, argc - 1, argv + 1)) return EXIT_USAGE;
    if (cli.version) return kz_cli_version(&cli, NULL);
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
    warn_of_unused_request(&cli, subcommand);
    int code = subcommand->run(&cli, subcommand);
    if (code == EXIT_NOT_ALLOWED) suggest_sudo(&cli);
    return code;
}

int main(int argc, char **argv)
{
    kz_streams_ensure_open();
    kz_cli_output_init();
    if (!kz_crypto_start("kezek", KZ_CRYPTO_TLS)) return EXIT_REFUSED;
    return kz_streams_finish("kezek", run(argc, argv));
}
