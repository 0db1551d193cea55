/* SPDX-License-Identifier: Apache-2.0 */
/* Asks a state what libkezek asks nodes (struct kezek_question), and gets the same answers. */
#ifndef KZ_HISTORY_STATE_QUERY_H
#define KZ_HISTORY_STATE_QUERY_H

#include "client/lib/queries.h"
#include "statemachine/rules/machine.h"

struct kz_state_query {
    const struct kz_machine *machine;
    struct kz_client_query asked;
    uint8_t *content; /* of the last answer, as it would be sent */
    struct kz_contents contents;
    struct kezek_answer answer;
};

/* Begins to ask MACHINE, which outlives ASKING. */
void kz_state_query_init(struct kz_state_query *asking, const struct kz_machine *machine);
void kz_state_query_finish(struct kz_state_query *asking);

/* Answers QUESTION as of the last entry of the state. KEZEK_USAGE for KEZEK_ASK_STATUS and
 * KEZEK_ASK_MEMBERS, which are about a node. DATA is the struct kz_state_query
 * (client/lib/queries.h). Returns: never NULL, valid until the next question. */
const struct kezek_answer *kz_state_query_answer(void *data, const struct kezek_question *question);

#endif
