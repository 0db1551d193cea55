/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit digest`, which replays the ledger up to a given entry and prints a hash
 * of the resulting state, as one line of hex digits. */
#include "client/audit/audit.h"
#include "client/audit/replay.h"
#include "statemachine/base/hex.h"

#include <stdio.h>

int kz_audit_digest(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    struct kz_when when = {0};
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_at(&when),
    };
    if (!kz_audit_read_options(self, options, 2, count, arguments, &exit_code)) return exit_code;

    struct kz_machine *machine = NULL;
    exit_code = kz_replay_to(data, &when, 0, NULL, NULL, NULL, &machine);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    uint8_t digest[KZ_ID_SIZE];
    char text[2 * KZ_ID_SIZE + 1];
    kz_machine_digest(machine, digest);
    kz_machine_destroy(machine);
    (void)puts(kz_hex_write(digest, sizeof digest, text));
    return KZ_EXIT_OK;
}
