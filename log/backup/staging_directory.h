/* SPDX-License-Identifier: Apache-2.0 */
/* A directory that an import, a snapshot or a restore fills with a ledger. Afterwards it holds the
 * whole ledger, or what it held before. */
#ifndef KZ_BACKUP_STAGING_DIRECTORY_H
#define KZ_BACKUP_STAGING_DIRECTORY_H

#include "statemachine/base/status.h"

#include <stdbool.h>

#define KZ_STAGING_PATH_SIZE 4096

struct kz_staging {
    const char *path;
    int lock;
    char place[KZ_STAGING_PATH_SIZE]; /* where the ledger is built: DIR/ledger.draft */
};

/* Locks PATH, making it when there is none, and makes the draft. What an interrupted run left of
 * one is removed. PATH is empty, or with MAY_BE_NODE the directory of a node. Errors: KZ_EXISTS
 * (PATH holds something else), KZ_LOCKED, KZ_IO. */
enum kz_status kz_staging_open(const char *path, bool may_be_node, struct kz_staging *out_directory,
                               struct kz_error *error);

/* Moves the draft's ledger to its place, which is free, and writes the identity of a ledger without
 * a cluster beside it. */
enum kz_status kz_staging_keep(const struct kz_staging *directory, struct kz_error *error);

/* Removes the draft; the lock too, if the directory is empty without it. */
void kz_staging_close(struct kz_staging *directory);

#endif
