/* SPDX-License-Identifier: Apache-2.0 */
/* Restores any ledger as the data directory of a node in a new cluster. The source can be a
 * snapshot, or the ledger of a mirror or of a lost cluster's node.
 *
 * The source's last entries may not have been applied, so it is unknown whether they were
 * committed. They are kept, because a client may have been told that they succeeded, and no client
 * was told that they failed.
 *
 * If SOURCE and DATA are different directories, the ledger is copied into a temporary directory.
 * DATA's old content is then moved aside (move_aside.h), and the copy replaces it. If they are the
 * same directory, the new cluster's `membership` entry is appended to the existing ledger.
 *
 * Invariants:
 * 1. Every restored entry is read and checked before anything in DATA changes.
 * 2. Nothing is deleted. After an interruption, running the same restore again completes it, and
 *    kezekd does not start on DATA until then.
 * 3. The same restore with the same label on other machines produces the same ledger. Repeating a
 *    completed restore changes nothing, until a command or a clock entry follows it.
 * 4. A restore to an earlier entry gives nobody a right back (cluster_opening.h).
 */
#ifndef KZ_BACKUP_RESTORE_H
#define KZ_BACKUP_RESTORE_H

#include "log/backup/cluster_bootstrap.h"
#include "log/backup/integrity_check.h"
#include "log/backup/offline_ledger_access.h"
#include "log/files/directory.h"

struct kz_restore {
    const char *source;
    const char *data;
    /* The new cluster. If it lists no nodes, the voters of the ledger's last `membership` entry are
     * used. */
    struct kz_cluster_bootstrap bootstrap;
    /* The last entry of SOURCE to restore, or 0 for all. SOURCE keeps the later ones. */
    uint64_t to;

    /* The fields from here on are outputs, which the caller can report to the user. */
    struct kz_ledger_end end; /* The last entry that is restored. */
    /* The number of entries at the end of SOURCE that have not been applied. */
    uint64_t unapplied_count;
    /* True if the directory `data` already belonged to the new cluster before this restore. */
    bool was_done;
    /* The folder to which the old content of `data` was moved, or an empty string if nothing was
     * moved. */
    char moved_to[KZ_PATH_SIZE];
    /* The nodes of the old cluster, from the last `membership` entry in SOURCE. The count is 0 if
     * there is no such entry. */
    struct kz_membership_fields former;
    /* The batch that owns the address strings that `former` points to. */
    struct kz_batch *former_batch;
};

/* Reads the old cluster's nodes from LOG, the ledger of SOURCE, and prepares the bootstrap of the
 * new cluster.
 * Errors: KZ_USAGE (neither the caller nor the ledger lists any nodes, `to` is set for a restore in
 * place, or several nodes lack a label), and those of kz_cluster_bootstrap_resume(). */
enum kz_status kz_restore_begin(struct kz_restore *restore, struct kz_log *log,
                                struct kz_error *error);

/* Performs the restore, and closes SOURCE.
 * Errors: KZ_EXISTS (the destination directory holds unrelated files, or entries that the restore
 * would lose, or a node has run in it with the new id), KZ_LOCKED, KZ_CORRUPT, KZ_NO_SPACE, KZ_IO.
 */
enum kz_status kz_restore_run(struct kz_restore *restore, struct kz_ledger_access *source,
                              struct kz_error *error);
void kz_restore_finish(struct kz_restore *restore);

#endif
