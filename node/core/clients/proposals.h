/* SPDX-License-Identifier: Apache-2.0 */
/* What a leader appends in one step: the clock's entries, a checkpoint, and clients' commands, all
 * in one batch and with the same time. Changes of the cluster have batches of their own. */
#ifndef KZ_CLIENTS_PROPOSALS_H
#define KZ_CLIENTS_PROPOSALS_H

#include "node/core/core.h"

/* Keeps SUBMIT, a frame's event, until the step has applied what it can. */
void kz_proposals_gather(struct kz_core *core, const struct kz_event *submit);
/* Proposes in one batch: first what the clock makes due, then this step's SUBMITs. */
void kz_proposals_run(struct kz_core *core);
/* Proposes ENTRY, a membership or a version, in a batch of its own. Returns: whether it was
 * appended. */
bool kz_proposals_alone(struct kz_core *core, const struct kz_entry *entry);
/* Answers the commands that were deferred: this node leads no more, or may append nothing now. */
void kz_proposals_lose(struct kz_core *core);

#endif
