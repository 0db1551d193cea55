/* SPDX-License-Identifier: Apache-2.0 */
/* Bootstraps a new cluster from an existing ledger: an import, a copy, or the ledger of a surviving
 * node.
 *
 * The bootstrap appends one `membership` entry, which lists the new cluster's nodes. The entry gets
 * the next Raft term and the timestamp of the last entry, so the same bootstrap produces the same
 * ledger on every copy. kezekd is then started on each copy, and writes its own node id to the
 * directory.
 *
 * If all administrator keys were lost, the bootstrap can also create a new administrator. The rules
 * allow one such `actor` entry directly after the new membership (R41).
 *
 * A bootstrap can be repeated after a crash, because the identity file is written last, and the
 * entries are appended only once.
 */
#ifndef KZ_BACKUP_CLUSTER_BOOTSTRAP_H
#define KZ_BACKUP_CLUSTER_BOOTSTRAP_H

#include "log/log.h"

struct kz_cluster_bootstrap {
    /* The new cluster's id. If it is all zero, it is derived from the ledger's last entry and the
     * new cluster's nodes, so that the same bootstrap gets the same id on every machine. */
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_membership_fields members;
    /* The hash of the new administrator's public key (KZ_HASH_SIZE bytes), or NULL if no
     * administrator is to be created. */
    const uint8_t *administrator;
    uint32_t actor; /* The numeric ID that the new administrator gets in the ledger. */
    uint64_t index; /* The index of the new `membership` entry. */
    uint64_t term;
};

/* Fills in BOOTSTRAP with the new cluster's id, and with the index and term of its `membership`
 * entry. This also works if an earlier run of the same bootstrap has already appended its entries
 * to LOG.
 * Errors: KZ_NOT_FOUND (the ledger is empty), KZ_USAGE (the requested cluster id is the one that
 * LOG already has, so two clusters would share it), and those of kz_log_read(). */
enum kz_status kz_cluster_bootstrap_prepare(struct kz_cluster_bootstrap *bootstrap,
                                            struct kz_log *log, struct kz_error *error);

/* Does the same for a copy of LOG that ends with entry LAST, which LOG must have. */
enum kz_status kz_cluster_bootstrap_prepare_after(struct kz_cluster_bootstrap *bootstrap,
                                                  struct kz_log *log, uint64_t last,
                                                  struct kz_error *error);

/* Returns KZ_OK if LOG already contains the entries that BOOTSTRAP would append, and KZ_NOT_FOUND
 * if it does not. In the latter case ERROR may be unset. Call kz_cluster_bootstrap_prepare() first.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_cluster_bootstrap_find(const struct kz_cluster_bootstrap *bootstrap,
                                         struct kz_log *log, struct kz_error *error);

/* Bootstraps a cluster from LOG, which is the ledger in DIRECTORY.
 * Errors: KZ_EXISTS (DIRECTORY belongs to a node, or was bootstrapped before), and those of
 * kz_cluster_bootstrap_prepare(), kz_log_append() and kz_identity_write(). */
enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *bootstrap,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error);

/* These two functions are the steps of a bootstrap. The first appends the new cluster's entries to
 * LOG, unless they are already there. The second writes the identity file, with the new cluster id
 * and term. */
enum kz_status kz_cluster_bootstrap_append(struct kz_cluster_bootstrap *bootstrap,
                                           struct kz_log *log, struct kz_error *error);
enum kz_status kz_cluster_bootstrap_write_identity(const struct kz_cluster_bootstrap *bootstrap,
                                                   const char *directory, struct kz_error *error);

#endif
