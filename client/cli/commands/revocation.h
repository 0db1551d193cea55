/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps `kezek revoke` from giving a family the same nonexistent place again. A revoked application
 * keeps its wishes (R37), so it would get the kindergarten's next free place (R25b, R25c). */
#ifndef KZ_CLI_COMMANDS_REVOCATION_H
#define KZ_CLI_COMMANDS_REVOCATION_H

#include "client/cli/commands/free_places.h"

/* Prepares the `revoke` COMMAND. If the family would be given another published place of the same
 * kindergarten, retracts that kindergarten's free places in the queue if the key may do
 * so. OUT_REMAINING receives the free places that remain. Reports any error, and returns
 * an exit code. */
int kz_revocation_prepare(struct kezek_connection *connection, const struct kezek_command *command,
                          struct kz_free_places *out_remaining);

/* Prints a warning after an accepted `revoke` if any free places remain. */
void kz_revocation_warn(const struct kz_free_places *remaining);

#endif
