/* SPDX-License-Identifier: Apache-2.0 */
/* The confirmation prompt for `policy set --register-closed true`. That command permanently ends a
 * territory's import of applications with earlier dates. */
#include "client/cli/cli.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

static bool closes(const struct kezek_command *command)
{
    return strcmp(command->type, "policy") == 0 && command->register_closed;
}

int kz_cli_confirm_closing(const struct kezek_command *command,
                           const struct kezek_territory *territory)
{
    char answer[8] = "";

    if (!closes(command) || territory->register_closed) return EXIT_OK;
    if (isatty(STDIN_FILENO) == 0 || isatty(STDERR_FILENO) == 0) return EXIT_OK;
    (void)fprintf(stderr,
                  "This closes the register of %s permanently. Nobody will be able to enter an "
                  "application with an earlier date, or to reopen the register.\n"
                  "Has the whole register been imported and checked? Type yes: ",
                  territory->name);
    if (fgets(answer, sizeof answer, stdin) != NULL && strcmp(answer, "yes\n") == 0) return EXIT_OK;
    return kz_cli_fail(EXIT_REFUSED, "nothing was changed");
}

void kz_cli_print_register_closed(const struct kezek_command *command,
                                  const struct kezek_territory *territory)
{
    if (closes(command) && !territory->register_closed)
        (void)kz_cli_fail(EXIT_OK,
                          "the register of %s is now closed permanently; every new application "
                          "gets the current date",
                          territory->name);
}
