/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of GET /api/v1/territories/T/work. */
#include "client/gateway/views/staff/work_list.h"

#include "client/gateway/api/handlers/handlers.h"

void kz_get_work_list(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    int64_t after = 0;

    if (!kz_http_query_number(call->request->query, "after", 0, UINT32_MAX, &after)) {
        kz_reply_error(call, "invalid", "after: must be the `next` of the previous page");
    } else {
        kz_reply(call, 200, kz_view_work_list(&view, (uint32_t)call->numbers[0], (uint64_t)after));
    }
}
