/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes have to agree on: their states and their rules (state_comparison.c says how). */
#ifndef KZ_LEDGER_STATE_COMPARISON_H
#define KZ_LEDGER_STATE_COMPARISON_H

#include "client/common/protocol/frame.h"
#include "log/digests.h"
#include "node/core/core.h"

struct kz_link_state;
struct kz_peer;

struct kz_state_comparison {
    struct kz_digests *digests;
    struct kz_digest_value own;    /* of the next checkpoint, as this node has it; at 0: none */
    struct kz_digest_value judged; /* of the last one; at 0: none */
    uint64_t appended_index;       /* of the last entry that this leader appended for it */
    bool stale;                    /* `own` may be another */
    bool look;                     /* reports or `own` changed: to be judged in the next step */
    bool agreed;                   /* a majority of the voters has `own` */
    bool is_signed;                /* by this node */
};

/* Returns: the notes of a node that applied nothing. */
struct kz_digests *kz_state_comparison_digests(const struct kz_core_options *options);
/* Entry INDEX was applied with RESULT. Returns: false when the node halted. */
bool kz_state_comparison_applied(struct kz_core *core, uint64_t index, const struct kz_entry *entry,
                                 enum kz_result result);
/* The runner worked out what it was ordered to (checkpoints.h). */
void kz_state_comparison_on_hashed(struct kz_core *core, const struct kz_hashes *hashes);
void kz_state_comparison_on_report(struct kz_core *core, struct kz_link_state *link,
                                   struct kz_peer *peer, const struct kz_frame *frame);
/* Compares what the voters reported; halts a node that differs. Before anything is answered. */
void kz_state_comparison_evaluate(struct kz_core *core);
/* Fills in the `checkpoint`, `barrier` or `version` entry that this leader is to append now.
 * Returns: false for none. */
bool kz_state_comparison_due(struct kz_core *core, struct kz_entry *out_entry);
/* Reports to the voters what is new. */
void kz_state_comparison_run(struct kz_core *core);
void kz_state_comparison_metrics(const struct kz_core *core, struct kz_core_figures *out_figures);

#endif
