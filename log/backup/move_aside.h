/* SPDX-License-Identifier: Apache-2.0 */
/* Moves the old content of a node's directory out of the way of a restored ledger. Nothing is
 * deleted. The files go to a new folder, DIR/before-restore-N, which is itself a valid ledger
 * directory. */
#ifndef KZ_BACKUP_MOVE_ASIDE_H
#define KZ_BACKUP_MOVE_ASIDE_H

#include "log/files/directory.h"
#include "statemachine/record/record.h"

/* Returns true if a file called NAME shows that its directory is the data directory of a node or of
 * a mirror (a verified copy of the ledger outside the cluster). */
bool kz_move_aside_is_data_file(const char *name);

/* Moves the ledger, the identity and all related files out of DIRECTORY, which this process must
 * have locked. The lock file and the node's key stay. OUT_PATH receives the new folder's path, or
 * an empty string if there was nothing to move. If the move is interrupted at any point, kezekd
 * refuses to start in DIRECTORY.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_move_aside(const char *directory, char out_path[static KZ_PATH_SIZE],
                             struct kz_error *error);

/* Finds out whether a node has run in DIRECTORY as a member of CLUSTER, according to its identity
 * file and the accessible ones that were moved aside. Errors: KZ_IO. */
enum kz_status kz_move_aside_find_cluster(const char *directory,
                                          const uint8_t cluster[static KZ_ID_SIZE],
                                          bool *out_has_run, struct kz_error *error);

#endif
