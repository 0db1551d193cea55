/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the keys and family codes that a restore to an earlier entry would make valid again, so
 * that the restore can take them away before any node starts (R64).
 *
 * The outcome depends only on the ledger's records and stored results. It contains nothing that the
 * discarded entries granted, because a thief may have written them. */
#ifndef KZ_BACKUP_WITHDRAWN_RIGHTS_H
#define KZ_BACKUP_WITHDRAWN_RIGHTS_H

#include "log/log.h"

/* The actors whose keys, as of the last restored entry, a thief has. They are revoked, and what the
 * thief revoked or replaced afterwards stays valid. */
struct kz_stolen_actors {
    uint32_t *numbers;
    uint32_t count;
};

struct kz_voided_code {
    uint64_t application;
    /* The request id of the restore's entry. Leaf hashes are public, so without this salt anybody
     * could hash guesses to learn which family has lost its code. */
    uint8_t request[KZ_ID_SIZE];
};

struct kz_withdrawn_rights {
    struct kz_actor_fields *actors; /* The actors to revoke, by ascending number. */
    uint32_t actor_count;
    struct kz_voided_code *codes; /* The codes to void, by ascending application. */
    uint32_t code_count;
    /* True if the ledger has actors, and no administrator of all territories would remain. */
    bool lacks_administrator;
    bool has_thief_written; /* True if a stolen key wrote any of the later entries. */

    /* As of the last restored entry: */
    uint32_t rules;        /* The version of the rules, or 0 without a `version` entry. */
    uint32_t unused_actor; /* A number that no actor has. */
};

/* Compares the rights in LOG at entry LAST with those at entry END. After LAST, a corrupted entry
 * is skipped. An entry without a result counts as accepted. The caller must finish OUT_RIGHTS, also
 * after an error.
 * Errors: KZ_USAGE (a stolen actor does not exist at LAST), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_withdrawn_rights_find(struct kz_log *log, uint64_t last, uint64_t end,
                                        const struct kz_stolen_actors *stolen,
                                        struct kz_withdrawn_rights *out_rights,
                                        struct kz_error *error);
void kz_withdrawn_rights_finish(struct kz_withdrawn_rights *rights);

static inline bool kz_withdrawn_rights_exist(const struct kz_withdrawn_rights *rights)
{
    return rights->actor_count > 0 || rights->code_count > 0;
}

#endif
