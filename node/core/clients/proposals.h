/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that a leader proposes to Raft. The scheduled entries that are due, a checkpoint and
 * the clients' commands of one step go into one batch with one timestamp. Each change to the
 * cluster has a batch of its own. */
#ifndef KZ_CLIENTS_PROPOSALS_H
#define KZ_CLIENTS_PROPOSALS_H

#include "node/core/core.h"

/* Queues SUBMIT, the event of a SUBMIT frame, until the step has applied the committed entries. */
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
