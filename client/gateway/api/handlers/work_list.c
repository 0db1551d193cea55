/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of GET /api/v1/territories/T/work. */
#include "client/gateway/views/work_list.h"

#include "client/gateway/api/authentication.h"
#include "client/gateway/api/handlers/handlers.h"

void kz_get_work_list(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t territory = (uint32_t)call->numbers[0];
    uint64_t after = 0;

    if (territory != call->numbers[0]) {
        kz_reply_error(call, "unknown_territory", NULL);
    } else if (!kz_auth_has_role(call, KZ_CLERK, territory, 0)) {
        kz_reply_error(call, call->principal.is_staff ? "not_allowed" : "unauthorized",
                       "only the territory's clerks and administrators may read its work list");
    } else if (!kz_work_read_after(call->request->query, &after)) {
        kz_reply_error(call, "invalid", "after: must be the `next` of the previous page");
    } else {
        kz_reply(call, 200, kz_view_work_list(&view, territory, after));
    }
}
