/* SPDX-License-Identifier: Apache-2.0 */
/* The check that precedes a department's read of its own territory. */
#ifndef KZ_API_TERRITORY_ACCESS_H
#define KZ_API_TERRITORY_ACCESS_H

#include "client/gateway/api/call/call.h"

/* Returns true if TERRITORY exists and the client has ROLE there, which is KZ_CLERK or
 * KZ_ADMINISTRATOR. An administrator also counts as a clerk. Otherwise sends an error response,
 * which frees CALL. */
bool kz_territory_access_require(struct kz_call *call, uint64_t territory, enum kz_role role);

#endif
