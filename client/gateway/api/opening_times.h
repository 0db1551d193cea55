/* SPDX-License-Identifier: Apache-2.0 */
/* Which places can be taken now, and when the others can. Pure. */
#ifndef KZ_API_OPENING_TIMES_H
#define KZ_API_OPENING_TIMES_H

#include "client/gateway/api/call.h"

/* Returns: whether APPLICATION could have a place of KINDERGARTEN only after the next morning: its
 * free places are in the evening's list alone. */
bool kz_opening_is_awaited(const struct kz_view *view, uint64_t application, uint32_t kindergarten);

/* Returns: whether the hour has come and the leader has yet to write a morning or its calls. */
bool kz_opening_is_due(const struct kz_view *view);

/* Adds to PROBLEM when the place can be taken, if its word is `not_yet` or `no_access`. */
void kz_opening_describe(const struct kz_view *view, uint64_t application, uint32_t kindergarten,
                         struct kz_problem *problem);

#endif
