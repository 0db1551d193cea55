/* SPDX-License-Identifier: Apache-2.0 */
/* Answers to the commands of SUBMITs. */
#ifndef KZ_CLIENTS_ANSWERS_H
#define KZ_CLIENTS_ANSWERS_H

#include "node/core/clients/inflight.h"
#include "node/core/core.h"

#define KZ_RETRY_MS 50 /* told to a client that has to come back */

/* Fills one slot of SUBMISSION. After the last one its answers are sent, and it is freed. */
void kz_submission_answer(struct kz_core *core, struct kz_submission *submission, uint16_t slot,
                          const struct kz_answer *answer);

/* ENTRY was applied as entry INDEX of TERM with OUTCOME: answers who waits for it. */
void kz_answers_on_applied(struct kz_core *core, uint64_t index, uint64_t term,
                           const struct kz_entry *entry, const struct kz_outcome *outcome);
/* Returns: whether ENTRY repeats an applied one at TIME; if so its answer is in OUT_ANSWER. */
bool kz_answers_repeat(const struct kz_core *core, const struct kz_entry *entry, int64_t time,
                       struct kz_answer *out_answer);
/* Answers all who wait for entries behind KEEP with CODE and REASON. */
void kz_answers_fail_after(struct kz_core *core, uint64_t keep, enum kz_answer_code code,
                           enum kz_reason reason);

#endif
