/* SPDX-License-Identifier: Apache-2.0 */
/* Runs libkezek's queries (struct kezek_question) against a local state machine, with the same
 * results that a node would return. */
#ifndef KZ_HISTORY_STATE_QUERY_H
#define KZ_HISTORY_STATE_QUERY_H

#include "client/lib/queries.h"
#include "statemachine/rules/machine.h"

struct kz_state_query {
    const struct kz_machine *machine;
    struct kz_client_query asked;
    uint8_t *content; /* The content of the last response, in its wire encoding. */
    struct kz_answer_storage contents;
    struct kezek_answer answer;
};

/* Prepares SESSION for queries against MACHINE, which must outlive it. */
void kz_state_query_init(struct kz_state_query *session, const struct kz_machine *machine);
void kz_state_query_finish(struct kz_state_query *session);

/* Runs the query QUESTION against the local state machine. DATA must point to a struct
 * kz_state_query. It is a void pointer so that this function can be a kz_local_query_handler. The
 * result is never NULL, and is valid until the next query. The queries KEZEK_ASK_STATUS and
 * KEZEK_ASK_MEMBERS need a running node, so they fail with KEZEK_USAGE. */
const struct kezek_answer *kz_state_query_answer(void *data, const struct kezek_question *question);

#endif
