/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses a request for an unknown territory, or from a client that does not work there. */
#include "client/gateway/api/territory_access.h"

#include "client/gateway/api/call/authentication.h"
#include "statemachine/base/assert.h"

bool kz_territory_access_require(struct kz_call *call, uint64_t territory, enum kz_role role)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_local local;

    KZ_ASSERT(role == KZ_CLERK || role == KZ_ADMINISTRATOR);
    if (territory > UINT32_MAX || !kz_local_read(&view, (uint32_t)territory, &local)) {
        kz_reply_error(call, "unknown_territory", NULL);
        return false;
    }
    if (kz_auth_has_role(call, role, (uint32_t)territory, 0)) return true;
    kz_reply_error(call, call->principal.is_staff ? "not_allowed" : "unauthorized",
                   role == KZ_CLERK
                       ? "only the territory's clerks and administrators may use this endpoint"
                       : "only the territory's administrators may use this endpoint");
    return false;
}
