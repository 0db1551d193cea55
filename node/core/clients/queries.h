/* SPDX-License-Identifier: Apache-2.0 */
/* Answers a query from the current state of the state machine. read_requests.h decides when a query
 * may be answered. */
#ifndef KZ_CLIENTS_QUERIES_H
#define KZ_CLIENTS_QUERIES_H

#include "client/common/protocol/messages.h"
#include "node/core/core.h"

struct kz_link_state;

/* Returns the cost of answering QUERY, as the number of lookups in the state machine. */
uint32_t kz_queries_cost(const struct kz_core *core, const struct kz_query *query);
/* Authorizes and answers the encoded query in BODY. */
void kz_queries_answer(struct kz_core *core, struct kz_link_state *link, uint64_t tag,
                       const uint8_t *body, size_t size);
/* Responds to a query with the error CODE and REASON. */
void kz_queries_refuse(struct kz_core *core, struct kz_link_state *link, uint64_t tag, uint8_t what,
                       enum kz_answer_code code, enum kz_reason reason);

#endif
