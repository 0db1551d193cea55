/* SPDX-License-Identifier: Apache-2.0 */
/* The responses to the commands in SUBMIT messages. */
#ifndef KZ_CLIENTS_ANSWERS_H
#define KZ_CLIENTS_ANSWERS_H

#include "node/core/clients/inflight.h"
#include "node/core/core.h"

struct kz_link_state;

#define KZ_RETRY_MS 50 /* The delay after which a client is asked to retry a request. */

/* Stores ANSWER in one slot of SUBMISSION. When all slots are filled, this function sends the
 * answers and frees SUBMISSION. */
void kz_submission_answer(struct kz_core *core, struct kz_submission *submission, uint16_t slot,
                          const struct kz_answer *answer);

/* Adds CAUSE to the ANSWER for ENTRY, unless the client on LINK cannot read causes, or has no right
 * to query what this one reveals. */
void kz_answer_add_cause(const struct kz_core *core, struct kz_link_state *link,
                         const struct kz_entry *entry, const struct kz_refusal_cause *cause,
                         struct kz_answer *answer);

/* Handles ENTRY, which was just applied at INDEX in TERM. If the client that submitted ENTRY is
 * waiting on this node, the client is answered with OUTCOME. */
void kz_answers_on_applied(struct kz_core *core, uint64_t index, uint64_t term,
                           const struct kz_entry *entry, const struct kz_outcome *outcome);
/* Returns true if ENTRY, submitted at TIME, has the request id of an applied entry. OUT_ANSWER then
 * receives the answer to this duplicate request (Raft thesis, section 6.3). */
bool kz_answers_find_duplicate(const struct kz_core *core, const struct kz_entry *entry,
                               int64_t time, struct kz_answer *out_answer);
/* Fails each waiting command whose entry has an index greater than KEEP, by answering it with CODE
 * and REASON. */
void kz_answers_fail_after(struct kz_core *core, uint64_t keep, enum kz_answer_code code,
                           enum kz_reason reason);

#endif
