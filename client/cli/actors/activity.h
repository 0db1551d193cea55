/* SPDX-License-Identifier: Apache-2.0 */
/* The latest entry of each actor's key. The state machine does not keep it, so it is found by
 * reading the ledger from the first entry. An entry belongs to the key that its actor had at the
 * time. */
#ifndef KZ_CLI_ACTORS_ACTIVITY_H
#define KZ_CLI_ACTORS_ACTIVITY_H

#include "client/cli/actors/actors.h"

struct latest_entry {
    uint64_t index; /* 0 if the key has written no entry. */
    int64_t time;
};

/* Reads the ledger, and sets OUT_LATEST[i] to the latest entry that the key of the i-th of ACTORS
 * wrote, as any actor and with any result. Reports any error, and returns an exit code. */
int kz_activity_find(const struct cli *cli, struct kezek_connection *connection,
                     const struct actors *actors, struct latest_entry *out_latest);

#endif
