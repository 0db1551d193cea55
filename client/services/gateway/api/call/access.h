/* SPDX-License-Identifier: Apache-2.0 */
/* Authorization: compares the caller's present rights with those that the route declares. The nodes
 * and the notifier authorize again, and may refuse more. */
#ifndef KZ_API_ACCESS_H
#define KZ_API_ACCESS_H

#include "client/services/gateway/api/call/call.h"

#define KZ_ACCESS_DETAIL_SIZE 200

/* Returns the reason to refuse CALL, whose `code` is NULL if there is none. A refusal depends only
 * on the caller and on public data. Its `detail` may point to OUT_DETAIL. */
struct kz_problem kz_access_check(const struct kz_call *call,
                                  char out_detail[static KZ_ACCESS_DETAIL_SIZE]);

/* Returns true if ROUTE is for staff with ROLE, in some scope. */
bool kz_access_admits_role(const struct kz_route *route, enum kz_role role);

#endif
