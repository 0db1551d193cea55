/* SPDX-License-Identifier: Apache-2.0 */
/* The answer to a query, from the machine as it is now. read_requests.h says when it may be asked.
 */
#ifndef KZ_CLIENTS_QUERIES_H
#define KZ_CLIENTS_QUERIES_H

#include "client/common/protocol/messages.h"
#include "node/core/core.h"

struct kz_link_state;

/* Returns: how many things have to be looked up for QUERY. */
uint32_t kz_queries_cost(const struct kz_core *core, const struct kz_query *query);
/* Answers the query in BODY. */
void kz_queries_answer(struct kz_core *core, struct kz_link_state *link, uint64_t tag,
                       const uint8_t *body, size_t size);
/* Says that there is no answer now. */
void kz_queries_refuse(struct kz_core *core, struct kz_link_state *link, uint64_t tag, uint8_t what,
                       enum kz_answer_code code, enum kz_reason reason);

#endif
