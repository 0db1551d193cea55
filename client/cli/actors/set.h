/* SPDX-License-Identifier: Apache-2.0 */
/* The checks and messages that `actor set` adds to the submission of its entry. */
#ifndef KZ_CLI_ACTORS_SET_H
#define KZ_CLI_ACTORS_SET_H

#include "client/cli/actors/actors.h"

/* Fetches ACTORS, and completes COMMAND with its author and, for the role `none` without
 * --territory, with the actor's current territory and key. It refuses a command that would change
 * both the role and the key of an actor, because that probably describes a different person.
 * It warns if a head would get only one section. Reports any error, and returns an exit code. */
int kz_actors_prepare_set(const struct cli *cli, struct kezek_connection *connection,
                          struct kezek_command *command, struct actors *actors);

/* Says which actor the accepted COMMAND replaced, and warns if that actor's key still has other
 * roles. ACTORS is the list from before the command. */
void kz_actors_report_set(const struct actors *actors, const struct kezek_command *command);

#endif
