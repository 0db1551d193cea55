/* SPDX-License-Identifier: Apache-2.0 */
/* The budgets of calls. A call reserves a use of a rate limit before it does the work, so parallel
 * requests cannot pass the limit. The use is spent when the work is done, and is otherwise refunded
 * when the call ends, so retries during an outage lock nobody out. */
#ifndef KZ_API_BUDGET_H
#define KZ_API_BUDGET_H

#include "client/services/gateway/api/call/call.h"

#define KZ_PSEUDONYMS_PER_REQUEST_MAX 100

struct kz_subject kz_subject_of(const void *name, size_t size, uint64_t number);

/* Returns the key of a partner or of staff, and for any other caller its network. */
struct kz_subject kz_budget_sender(const struct kz_call *call);

/* Reserves the budget that CALL's route declares. If it is used up, responds and returns false. */
bool kz_budget_reserve_route(struct kz_call *call);

/* Reserves COUNT uses of LIMIT for SUBJECT. If they do not fit, responds and returns false. */
bool kz_budget_reserve(struct kz_call *call, enum kz_limit limit, struct kz_subject subject,
                       uint16_t count);

/* Does the same without a response. Returns 0, or the milliseconds until the limit is reset. */
uint32_t kz_budget_try(struct kz_call *call, enum kz_limit limit, struct kz_subject subject,
                       uint16_t count);

/* Returns the number of reservations of LIMIT that CALL has. */
unsigned kz_budget_reserved_count(const struct kz_call *call, enum kz_limit limit);

/* kz_budget_spend() spends one reserved use of LIMIT, and kz_budget_refund() takes back all that
 * CALL has spent of it. Without such a reservation, they do nothing. */
void kz_budget_spend(struct kz_call *call, enum kz_limit limit);
void kz_budget_refund(struct kz_call *call, enum kz_limit limit);

#endif
