/* SPDX-License-Identifier: Apache-2.0 */
/* Starts Raft, and handles a node's first start, in which it bootstraps a new cluster or joins an
 * existing one. */
#ifndef KZ_LEDGER_BOOTSTRAP_AND_JOIN_H
#define KZ_LEDGER_BOOTSTRAP_AND_JOIN_H

#include "node/core/core.h"

struct kz_driver_start;
struct kz_peer;

/* Checks that the node's key, identity file, stored vote and ledger are consistent with each other.
 * Call this at startup, before the other functions in this file. */
enum kz_status kz_bootstrap_check(struct kz_core *core, struct kz_error *error);
/* Returns true if this node has not stored any entry. */
bool kz_bootstrap_is_empty(const struct kz_core *core);
/* Hashes the list of nodes in the --cluster option, regardless of their order. OUT is all zero if
 * that option was not given. */
void kz_bootstrap_list_hash(const struct kz_core *core, uint8_t out[static KZ_ID_SIZE]);

/* Starts Raft on the ledger that START describes. The phase becomes KZ_RUNNING. */
void kz_bootstrap_start_raft(struct kz_core *core, const struct kz_driver_start *start);
/* Bootstraps the cluster once all nodes in --cluster agree on its first entry. */
void kz_bootstrap_run(struct kz_core *core);
/* Handles a FRAME in which a peer sends the cluster's first entry. A peer sends it if it already
 * has a ledger and recognizes this node. */
void kz_bootstrap_on_first_entry(struct kz_core *core, const struct kz_frame *frame);
/* Starts Raft after BATCH, which holds the first entry, has become durable. */
void kz_bootstrap_on_stored(struct kz_core *core, struct kz_batch *batch);

/* Sends the cluster's first entry to PEER, which has no ledger yet. If PEER is not in the initial
 * membership, or that membership has changed, the message has no entry. PEER then receives the
 * whole ledger through Raft. */
void kz_bootstrap_send_first_entry(struct kz_core *core, struct kz_peer *peer);

#endif
