/* SPDX-License-Identifier: Apache-2.0 */
/* How raft comes to run, and the first start: founding a cluster, or joining one. */
#ifndef KZ_LEDGER_BOOTSTRAP_H
#define KZ_LEDGER_BOOTSTRAP_H

#include "node/core/core.h"

struct kz_driver_start;
struct kz_peer;

/* Checks that identity, vote and ledger belong together, before anything else. */
enum kz_status kz_bootstrap_check(struct kz_core *core, struct kz_error *error);
/* Returns: whether no entry is stored here. */
bool kz_bootstrap_is_empty(const struct kz_core *core);
/* Hashes --cluster, whatever its order; all zero without one. */
void kz_bootstrap_list_hash(const struct kz_core *core, uint8_t out[static KZ_ID_SIZE]);

/* Starts raft on what the ledger holds. The phase becomes RUNNING. */
void kz_bootstrap_start_raft(struct kz_core *core, const struct kz_driver_start *start);
/* Founds the cluster once all nodes of --cluster agree on its first entry. */
void kz_bootstrap_run(struct kz_core *core);
/* A peer that has a ledger and knows this node sent its first entry. */
void kz_bootstrap_on_first_entry(struct kz_core *core, const struct kz_frame *frame);
/* BATCH, the first entry, is durable: raft starts. */
void kz_bootstrap_on_stored(struct kz_core *core, struct kz_batch *batch);

/* Sends the first entry to PEER, which is empty. */
void kz_bootstrap_send_first_entry(struct kz_core *core, struct kz_peer *peer);

#endif
