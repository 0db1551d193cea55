/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a cluster of a ledger that was imported or copied, or is a survivor's. One `membership` is
 * appended, with the next term and the last entry's time, so the same founding on each copy makes
 * the same ledger. A town that lost all its administrators' keys gets one anew: R41 allows an
 * `actor` directly behind it. Then kezekd starts on each copy, and gives its directory its own id.
 *
 * It can be run again after a crash: the identity is written last, and the entry is appended once.
 */
#ifndef KZ_BACKUP_CLUSTER_BOOTSTRAP_H
#define KZ_BACKUP_CLUSTER_BOOTSTRAP_H

#include "log/log.h"

struct kz_cluster_bootstrap {
    /* All zero: it follows from the ledger's last entry and the members, so that the same founding
     * gives the same number everywhere, and another one another. */
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_membership_fields members;
    const uint8_t *administrator; /* the hash of a key, KZ_HASH_SIZE bytes; NULL: none is made */
    uint32_t actor;               /* the administrator's number */
    uint64_t index;               /* of the membership */
    uint64_t term;
};

/* Fills cluster, index and term for a founding of LOG, which may end with this membership already.
 * Errors: KZ_NOT_FOUND (an empty ledger); KZ_USAGE: LOG is of the cluster that has the given
 * number, and two with one number would run side by side; those of kz_log_read(). */
enum kz_status kz_cluster_bootstrap_prepare(struct kz_cluster_bootstrap *founding,
                                            struct kz_log *log, struct kz_error *error);

/* Checks that LOG has the entries of FOUNDING, which is prepared. Errors: KZ_NOT_FOUND (it does
 * not; ERROR may be unset), KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_cluster_bootstrap_find(const struct kz_cluster_bootstrap *founding,
                                         struct kz_log *log, struct kz_error *error);

/* Founds the ledger LOG of DIRECTORY. Errors: KZ_EXISTS (a node's directory, or founded before),
 * those of kz_cluster_bootstrap_prepare(), of the log and the small files. */
enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *founding,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error);

/* Its two steps: appends its entries unless they are there; writes vote and identity. */
enum kz_status kz_cluster_bootstrap_append(struct kz_cluster_bootstrap *founding,
                                           struct kz_log *log, struct kz_error *error);
enum kz_status kz_cluster_bootstrap_sign(const struct kz_cluster_bootstrap *founding,
                                         const char *directory, struct kz_error *error);

#endif
