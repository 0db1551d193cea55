/* SPDX-License-Identifier: Apache-2.0 */
/* What stands in the way of a new ledger in a node's directory. Nothing of it is deleted: it goes
 * to a folder of its own, DIR/before-restore-N, which is a ledger's directory again. */
#ifndef KZ_BACKUP_MOVE_ASIDE_H
#define KZ_BACKUP_MOVE_ASIDE_H

#include "log/files/directory.h"

/* Returns: whether the file NAME tells that its directory is a node's, or a follower's. */
bool kz_move_aside_is_own(const char *name);

/* Moves ledger, identity and all that belongs to them out of DIRECTORY, which this process has
 * locked. OUT_PATH is where they are; empty if there were none. The lock and the node's key stay.
 * Whenever this is interrupted, kezekd refuses to start there. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_move_aside(const char *directory, char out_path[static KZ_PATH_SIZE],
                             struct kz_error *error);

#endif
