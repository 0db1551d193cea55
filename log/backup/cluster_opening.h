/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that follow a new cluster's `membership` entry (R64), in this order:
 * 1. A `version` entry, if the rules are too old for the entries under 3 and 4.
 * 2. A new administrator (R41). It comes first, because the rules refuse to revoke the last one.
 * 3. The revocations.
 * 4. The `secret` entries that void codes. */
#ifndef KZ_BACKUP_CLUSTER_OPENING_H
#define KZ_BACKUP_CLUSTER_OPENING_H

#include "log/backup/withdrawn_rights.h"

struct kz_cluster_opening {
    /* True if the ledger's later entries are discarded, so that their withdrawals are repeated. */
    bool is_rewind;
    struct kz_stolen_actors stolen;
    /* The hash of the new administrator's public key (KZ_HASH_SIZE bytes), or NULL for none. */
    const uint8_t *administrator;

    /* Outputs. */
    struct kz_withdrawn_rights withdrawn;
    struct kz_batch *entries; /* NULL if there are none. */
};

/* Replaces the outputs of OPENING with those for a cluster that continues LOG after entry LAST. The
 * entries get TERM and TIME.
 * Errors: KZ_USAGE (the options do not suit the ledger), and those of
 * kz_withdrawn_rights_find(). */
enum kz_status kz_cluster_opening_plan(struct kz_cluster_opening *opening, struct kz_log *log,
                                       uint64_t last, uint64_t term, int64_t time,
                                       struct kz_error *error);
void kz_cluster_opening_finish(struct kz_cluster_opening *opening);

#endif
