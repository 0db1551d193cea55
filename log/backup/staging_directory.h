/* SPDX-License-Identifier: Apache-2.0 */
/* A destination directory in which an import, a snapshot or a restore builds a ledger. The ledger
 * is built as a *draft* in a subdirectory, so the destination ends up with either the complete
 * ledger or its previous content. */
#ifndef KZ_BACKUP_STAGING_DIRECTORY_H
#define KZ_BACKUP_STAGING_DIRECTORY_H

#include "statemachine/base/status.h"

#define KZ_STAGING_PATH_SIZE 4096

struct kz_staging {
    const char *path;
    int lock;
    /* The path of DIR/ledger.draft, the temporary directory in which the new ledger is built. */
    char draft_path[KZ_STAGING_PATH_SIZE];
};

/* Prepares the directory PATH for building a new ledger. It creates PATH if necessary, locks it,
 * and creates an empty temporary subdirectory, replacing any that an interrupted run left. PATH
 * must be empty, but if MAY_BE_NODE is true it may also be a node's data directory.
 * Errors: KZ_EXISTS (PATH holds something else), KZ_LOCKED, KZ_IO. */
enum kz_status kz_staging_open(const char *path, bool may_be_node, struct kz_staging *out_directory,
                               struct kz_error *error);

/* Moves the newly built ledger from the temporary subdirectory to DIR/ledger, which must not exist.
 * It also writes DIR/identity, without a node id or a cluster id. */
enum kz_status kz_staging_commit(const struct kz_staging *directory, struct kz_error *error);

/* Removes the temporary subdirectory and unlocks the directory. The lock file is removed too if the
 * directory has no ledger. */
void kz_staging_close(struct kz_staging *directory);

#endif
