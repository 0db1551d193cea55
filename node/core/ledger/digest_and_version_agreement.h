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

struct kz_agreement {
    struct kz_digests *digests;
    /* This node's hashes of its state and ledger for the next checkpoint. `own.at` is the ledger
     * index that they cover, or 0 if the hashes are not available. */
    struct kz_digest_value own;
    /* The hashes from the newest `checkpoint` entry (`digest` in older ledgers) that this node has
     * compared with its own state. `verified.at` is 0 if it has compared none. */
    struct kz_digest_value verified;
    /* The index of the last `checkpoint`, `barrier` or `version` entry that this leader appended.
     * The leader appends no further entry of these types until that one is applied. */
    uint64_t appended_index;
    bool stale; /* True if `own` must be recomputed. */
    /* True if a peer's reported hashes or this node's own have changed, so that the next step must
     * compare them. */
    bool needs_evaluation;
    /* True if a majority of the voters has reported the same checkpoint hashes as this node. */
    bool agreed;
    bool is_signed; /* True if this node has signed its hashes for the next checkpoint. */
};

/* Returns a new tracker of state hashes (log/state_digest_tracker.h) for a node that has not
 * applied any entry. */
struct kz_digests *kz_agreement_create_digests(const struct kz_core_options *options);
/* Adds the RESULT of ENTRY, which was just applied at INDEX, to this node's hashes for the next
 * checkpoint. If ENTRY is itself a `checkpoint` or `digest`, the function first compares the hashes
 * in ENTRY with this node's. If they differ, it halts the node and returns false. */
bool kz_agreement_applied(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                          enum kz_result result);
/* Receives the Merkle roots that the I/O shell has computed for a checkpoint. If HASHES reports a
 * read error instead, the affected entries are read again to locate the corruption. */
void kz_agreement_on_hashed(struct kz_core *core, const struct kz_hashes *hashes);
void kz_agreement_on_report(struct kz_core *core, struct kz_link_state *link, struct kz_peer *peer,
                            const struct kz_frame *frame);
/* Compares the state hashes that the voters have reported, and halts this node if its own differ
 * from the majority's. A step calls this before it sends any response. */
void kz_agreement_evaluate(struct kz_core *core);
/* Fills in the `checkpoint`, `barrier` or `version` entry that this leader should append now.
 * Returns false if none is due. */
bool kz_agreement_due(struct kz_core *core, struct kz_entry *out_entry);
/* Updates this node's hashes for the next checkpoint, signs them once a majority agrees, and
 * reports any change to the other voters. */
void kz_agreement_run(struct kz_core *core);
void kz_agreement_metrics(const struct kz_core *core, struct kz_core_metrics *out_metrics);

#endif
