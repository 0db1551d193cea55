/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of GET /api/v1/territories/T/work. */
#include "client/gateway/views/staff/work_list.h"

#include "client/gateway/api/call/paging.h"
#include "client/gateway/api/handlers/handlers.h"

void kz_get_work_list(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const struct kz_paging paging = {KZ_CURSOR_AFTER, KZ_PAGE_LIMIT_MAX, KZ_PAGE_LIMIT_MAX};
    struct kz_page page;

    if (kz_paging_read(call, paging, &page))
        kz_reply(call, 200, kz_view_work_list(&view, (uint32_t)call->numbers[0], &page));
}
