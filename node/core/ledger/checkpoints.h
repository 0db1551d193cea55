/* SPDX-License-Identifier: Apache-2.0 */
/* What a checkpoint needs beyond a digest: a barrier to be about, the ledger's Merkle root and that
 * of all positions, and the voters' signatures. state_comparison.h has the rest, since both are
 * agreed on in the same way. */
#ifndef KZ_LEDGER_CHECKPOINTS_H
#define KZ_LEDGER_CHECKPOINTS_H

#include "log/digests.h"
#include "node/core/core.h"

struct kz_checkpoints {
    uint64_t point;       /* the newest barrier that was applied live, and not by a replay; 0: none
                           * since this node runs, or behind the last membership */
    uint64_t point_ms;    /* when that was */
    uint64_t unproven_ms; /* when a client's first entry came behind it; 0: none */
    struct kz_hash_order order;           /* of this step; at 0: none */
    struct kz_hashes hashes;              /* the last ones that the runner worked out; at 0: none */
    uint64_t load;                        /* of what could not be hashed; 0: none is under way */
    uint64_t signed_at;                   /* the last point that this node signed … */
    uint8_t signature[KZ_SIGNATURE_SIZE]; /* … and how */
    struct kz_checkpoint_fields signed_fields; /* what this leader may append; count 0: nothing */
};

/* Takes this step's order back. */
void kz_checkpoints_drop_order(struct kz_core *core);
/* ENTRY, the last one, was applied. Orders the hashes of a new point. */
void kz_checkpoints_applied(struct kz_core *core, const struct kz_entry *entry);
/* Fills in the hashes of VALUE, a point's. Returns: false when they are not known (yet). */
bool kz_checkpoints_complete(const struct kz_core *core, struct kz_digest_value *value);
/* The entries from FIRST on could not be hashed. Has them loaded, which repairs them. */
void kz_checkpoints_on_unread(struct kz_core *core, uint64_t first);
/* Signs VALUE, on which the voters agree. Returns: false if this node may not, or not yet. */
bool kz_checkpoints_sign(struct kz_core *core, const struct kz_digest_value *value);
/* Gathers the voters' signatures of VALUE, and keeps them if they are those of a majority. */
void kz_checkpoints_gather(struct kz_core *core, const struct kz_digest_value *value);
/* Returns: whether this leader is to append the checkpoint that it gathered, which is that of
 * VALUE: all voters signed it, or a majority did and the others had their time. */
bool kz_checkpoints_is_signed(const struct kz_core *core, const struct kz_digest_value *value);
/* Returns: whether this leader is to append a barrier now. */
bool kz_checkpoints_want_point(const struct kz_core *core);

#endif
