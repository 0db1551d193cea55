/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the nodes' states to detect divergence, and negotiates the version of the rules.
 * digest_and_version_agreement.c describes both protocols. */
#ifndef KZ_LEDGER_DIGEST_AND_VERSION_AGREEMENT_H
#define KZ_LEDGER_DIGEST_AND_VERSION_AGREEMENT_H

#include "client/common/protocol/frame.h"
#include "log/state_digest_tracker.h"
#include "node/core/core.h"

struct kz_link_state;
struct kz_peer;

struct kz_state_comparison {
    struct kz_digests *digests;
    /* This node's hashes of its state and ledger for the next checkpoint. The field `at` is 0 if
     * there are none. */
    struct kz_digest_value own;
    /* The hashes in the last `checkpoint` or `digest` entry that was checked. The field `at` is 0
     * if there was no such entry. */
    struct kz_digest_value verified;
    /* The index of the last `checkpoint`, `barrier` or `version` entry that this leader
     * appended. */
    uint64_t appended_index;
    bool stale; /* True if `own` must be recomputed. */
    /* True if a peer's reported hashes or this node's own have changed, so that the next step must
     * compare them. */
    bool needs_evaluation;
    /* True if a majority of the voters has reported the same hashes as those in `own`. */
    bool agreed;
    bool is_signed; /* True if this node has signed `own`. */
};

/* Returns a new tracker of state hashes (log/state_digest_tracker.h) for a node that has not
 * applied any entry. */
struct kz_digests *kz_state_comparison_digests(const struct kz_core_options *options);
/* Records that entry INDEX was applied with RESULT, and verifies it if it is a `digest` or
 * `checkpoint`. Returns false if the node has halted. */
bool kz_state_comparison_applied(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                                 enum kz_result result);
/* Handles the HASHES that the I/O shell has computed for a hash request (checkpoints.h). */
void kz_state_comparison_on_hashed(struct kz_core *core, const struct kz_hashes *hashes);
void kz_state_comparison_on_report(struct kz_core *core, struct kz_link_state *link,
                                   struct kz_peer *peer, const struct kz_frame *frame);
/* Compares the state hashes that the voters have reported, and halts this node if its own differ
 * from the majority's. A step calls this before it sends any response. */
void kz_state_comparison_evaluate(struct kz_core *core);
/* Fills in the `checkpoint`, `barrier` or `version` entry that this leader should append now.
 * Returns false if none is due. */
bool kz_state_comparison_due(struct kz_core *core, struct kz_entry *out_entry);
/* Updates this node's hashes for the next checkpoint, signs them once a majority agrees, and
 * reports any change to the other voters. */
void kz_state_comparison_run(struct kz_core *core);
void kz_state_comparison_metrics(const struct kz_core *core, struct kz_core_metrics *out_metrics);

#endif
