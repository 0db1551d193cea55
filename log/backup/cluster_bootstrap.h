/* SPDX-License-Identifier: Apache-2.0 */
/* Bootstraps a new cluster from an existing ledger: an import, a copy, or the ledger of a surviving
 * node.
 *
 * The bootstrap appends a `membership` entry, which lists the new cluster's nodes, and the entries
 * of its opening (cluster_opening.h). They get the next Raft term and the timestamp of the last
 * entry, so the same bootstrap produces the same ledger on every copy. kezekd is then started on
 * each copy, and writes its own node id to the directory.
 *
 * A bootstrap can be repeated after a crash, because the identity file is written last, and the
 * entries are appended in one write.
 */
#ifndef KZ_BACKUP_CLUSTER_BOOTSTRAP_H
#define KZ_BACKUP_CLUSTER_BOOTSTRAP_H

#include "log/backup/cluster_opening.h"

struct kz_cluster_bootstrap {
    /* The id that the operator chose. If it is zero, the id is a hash of the last entry, of all
     * appended entries and of `label`, so that nodes with different histories refuse each other. */
    uint8_t given_id[KZ_ID_SIZE];
    /* Tells this bootstrap from others of the same copy. If it is NULL, half of the id is random
     * instead. The other half lets a repeated bootstrap recognise its own entries. */
    const char *label;
    struct kz_membership_fields members;
    struct kz_cluster_opening opening;

    /* Outputs: the new cluster's id, and the index, term and time of its `membership` entry. */
    uint8_t cluster[KZ_ID_SIZE];
    uint64_t index;
    uint64_t term;
    int64_t time;
};

static inline bool kz_cluster_bootstrap_draws_id(const struct kz_cluster_bootstrap *bootstrap)
{
    return bootstrap->label == NULL && !kz_has_request(bootstrap->given_id);
}

/* Fills in the outputs for a cluster that continues LOG after entry LAST, which LOG must have.
 * Errors: KZ_USAGE (a `membership` entry of LOG has this id, so two clusters would share it), and
 * those of kz_cluster_opening_plan() and kz_log_read(). */
enum kz_status kz_cluster_bootstrap_plan(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                                         uint64_t last, struct kz_error *error);

/* Does the same for all of LOG, unless an earlier run has already bootstrapped LOG. `index` is then
 * that of the existing entry. DIRECTORY is as for kz_cluster_bootstrap_find().
 * Errors: KZ_NOT_FOUND (the ledger is empty), and those of kz_cluster_bootstrap_plan(). */
enum kz_status kz_cluster_bootstrap_resume(struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, const char *directory,
                                           struct kz_error *error);

/* Returns KZ_OK if LOG is the result of the planned BOOTSTRAP, which then takes over its id. LOG
 * must end with the bootstrap's entries. If DIRECTORY is not NULL and its identity file has that
 * id, nodes may have added entries, but no command and no clock entry.
 * Errors: KZ_NOT_FOUND (ERROR may be unset), KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_cluster_bootstrap_find(struct kz_cluster_bootstrap *bootstrap, struct kz_log *log,
                                         const char *directory, struct kz_error *error);

/* Returns the index of the last `membership` entry of LOG that a bootstrap appended, or 0. */
uint64_t kz_cluster_bootstrap_last_index(const struct kz_log *log);

/* Bootstraps a cluster from LOG, which is the ledger in DIRECTORY.
 * Errors: KZ_EXISTS (DIRECTORY belongs to a node, or was bootstrapped before), and those of
 * kz_cluster_bootstrap_resume(), kz_log_append() and kz_identity_write(). */
enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *bootstrap,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error);

/* These two functions are the steps of a planned bootstrap. The first appends its entries to LOG,
 * unless they are already there. The second writes the identity file with the new cluster id and
 * term, unless it already has that id. */
enum kz_status kz_cluster_bootstrap_append(const struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, struct kz_error *error);
enum kz_status kz_cluster_bootstrap_write_identity(const struct kz_cluster_bootstrap *bootstrap,
                                                   const char *directory, struct kz_error *error);

#endif
