/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a node of a new cluster from any ledger: a snapshot, what a lost cluster's node or a
 * follower left. The last entries may have no results. Nobody knows whether they were committed, so
 * they are kept: those that were acknowledged are among them, and the others were never refused.
 *
 *   SOURCE is not DATA    the ledger is copied into a draft, what DATA holds is moved aside
 *                         (move_aside.h), the draft takes its place
 *   SOURCE is DATA        the new membership is added to the ledger that is there
 *
 * Invariants:
 * 1. All of SOURCE is read and checked before anything in DATA changes.
 * 2. Nothing is deleted. Whenever this is interrupted, the same call completes it, and kezekd does
 *    not start on DATA meanwhile.
 * 3. The same call on other machines makes the same ledger. Once it is done, it does nothing. */
#ifndef KZ_BACKUP_RESTORE_H
#define KZ_BACKUP_RESTORE_H

#include "log/backup/cluster_bootstrap.h"
#include "log/backup/integrity_check.h"
#include "log/backup/source_ledger.h"
#include "log/files/directory.h"

struct kz_restore {
    const char *source;
    const char *data;
    struct kz_cluster_bootstrap founding; /* without members: the voters that the ledger names */

    /* What the caller can tell: */
    struct kz_ledger_end end;           /* of SOURCE */
    uint64_t open_count;                /* so many last entries have no result */
    bool was_done;                      /* DATA is of that cluster already */
    char moved_to[KZ_PATH_SIZE];        /* what DATA held; empty: nothing */
    struct kz_membership_fields former; /* who had the ledger last; count 0: nobody is named */
    uint64_t former_index;
    struct kz_batch *former_batch; /* has their texts */
};

/* Opens SOURCE, fills `founding` and `former`. Errors: those of kz_source_open() and
 * kz_cluster_bootstrap_prepare(), KZ_USAGE (the ledger names no members). */
enum kz_status kz_restore_begin(struct kz_restore *restoring, struct kz_source *out_source,
                                struct kz_error *error);

/* Does it, and closes SOURCE. Errors: KZ_EXISTS (DATA is no node's directory, or has entries that
 * would be missed), KZ_LOCKED, KZ_CORRUPT, KZ_NO_SPACE, KZ_IO. */
enum kz_status kz_restore_run(struct kz_restore *restoring, struct kz_source *source,
                              struct kz_error *error);
void kz_restore_finish(struct kz_restore *restoring);

#endif
