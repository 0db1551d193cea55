/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the digests and checkpoints of a ledger by a replay of its own: each is right, is of an
 * entry that may have one, and a checkpoint is signed by a majority of the voters. */
#ifndef KZ_TEST_NOTARY_H
#define KZ_TEST_NOTARY_H

#include "log/merkle/tree.h"
#include "log/state_digest_tracker.h"
#include "node/core/core.h"
#include "node/core/peers/membership_view.h"
#include "tests/simulation/sim.h"

struct kz_notary {
    struct kz_digests *digests;
    struct kz_tree tree;
    struct kz_members members;
    uint64_t last;            /* entry that is to be in the ledger of a checkpoint */
    struct kz_hashes *points; /* of checkpoints */
    uint32_t point_count;
    uint32_t point_capacity;
    uint64_t digest_count; /* and checkpoints */
    uint64_t positions_count;
};

void kz_notary_init(struct kz_notary *notary, uint32_t digest_interval);
void kz_notary_finish(struct kz_notary *notary);
/* Takes the next entry, STORED, which MACHINE has just applied with RESULT. Returns: what is wrong
 * with it, NULL: nothing. */
const char *kz_notary_take(struct kz_notary *notary, const struct kz_machine *machine,
                           const struct kz_sim_entry *stored, const struct kz_entry *entry,
                           enum kz_result result);
/* Returns: whether a checkpoint came for every entry, except the cluster's own, since they began.
 */
bool kz_notary_is_done(const struct kz_notary *notary);

#endif
