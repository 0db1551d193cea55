/* SPDX-License-Identifier: Apache-2.0 */
/* A destination directory in which an import, a snapshot or a restore builds a ledger. The ledger
 * is built as a *draft* in a subdirectory, so the destination ends up with either the complete
 * ledger or its previous content. */
#ifndef KZ_BACKUP_STAGING_DIRECTORY_H
#define KZ_BACKUP_STAGING_DIRECTORY_H

#include "statemachine/base/status.h"

#include <stdbool.h>

#define KZ_STAGING_PATH_SIZE 4096

struct kz_staging {
    const char *path;
    int lock;
    char draft_path[KZ_STAGING_PATH_SIZE]; /* The path of the draft, DIR/ledger.draft. */
};

/* Locks PATH, creating it if necessary, and creates an empty draft. A draft left by an interrupted
 * run is removed. PATH must be empty or, with MAY_BE_NODE, the directory of a node.
 * Errors: KZ_EXISTS (PATH holds something else), KZ_LOCKED, KZ_IO. */
enum kz_status kz_staging_open(const char *path, bool may_be_node, struct kz_staging *out_directory,
                               struct kz_error *error);

/* Moves the draft's ledger to DIR/ledger, which must not exist, and writes an identity file without
 * a node id or a cluster id next to it. */
enum kz_status kz_staging_commit(const struct kz_staging *directory, struct kz_error *error);

/* Removes the draft and unlocks the directory. The lock file is removed too if the directory has no
 * ledger. */
void kz_staging_close(struct kz_staging *directory);

#endif
