/* SPDX-License-Identifier: Apache-2.0 */
/* The warning that a head's actor covers only one section of a kindergarten.
 *
 * A head can write any details for its own kindergarten, and only a mirror knows who wrote them.
 * The warning therefore grants nothing, and does not repeat the parent that the details name. */
#include "client/cli/actors/actors.h"

#include "client/cli/commands/section_report.h"

#include <string.h>

void kz_actors_warn_of_section(struct kezek_connection *connection,
                               const struct kezek_command *command)
{
    struct kezek_kindergarten kindergarten = {.territory = command->territory};
    struct kezek_error error;

    if (strcmp(command->role, "kindergarten") != 0) return;
    if (command->territory == 0)
        (void)kz_cli_fetch_kindergarten_in(connection, 0, command->kindergarten, &kindergarten,
                                           &error);
    if (kz_section_report_read(connection, kindergarten.territory, command->kindergarten).parent !=
        0) {
        (void)kz_cli_fail(
            EXIT_OK,
            "warning: the details of kindergarten %u describe it as a section, and "
            "this actor covers no other section. Open the portal's page /staff/allow, "
            "which lists a key that lacks a section, and can grant it. Do not rely on "
            "the details for that, because a head can write them",
            command->kindergarten);
    }
}
