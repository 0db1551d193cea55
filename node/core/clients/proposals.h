/* SPDX-License-Identifier: Apache-2.0 */
/* Proposes new entries to Raft on the leader. Each step proposes one batch whose entries share a
 * timestamp. The batch holds the scheduled entries that are due, a checkpoint if one is ready, and
 * the clients' commands. A change to the cluster is proposed in a separate batch. */
#ifndef KZ_CLIENTS_PROPOSALS_H
#define KZ_CLIENTS_PROPOSALS_H

#include "node/core/core.h"

/* Queues a client's SUBMIT frame, which arrived as the event SUBMIT. kz_proposals_run() processes
 * the frame later in the same step, after the committed entries have been applied. */
void kz_proposals_gather(struct kz_core *core, const struct kz_event *submit);
/* Proposes one batch, with the scheduled entries that are due followed by the clients' commands of
 * this step. */
void kz_proposals_run(struct kz_core *core);
/* Proposes ENTRY, a `membership` or `version` entry, in a batch of its own. Returns true if it was
 * appended. */
bool kz_proposals_propose_alone(struct kz_core *core, const struct kz_entry *entry);
/* Fails all commands whose decision was postponed, because this node is no longer the leader or
 * cannot append now. */
void kz_proposals_fail_deferred(struct kz_core *core);

#endif
