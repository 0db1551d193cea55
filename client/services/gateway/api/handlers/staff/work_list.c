/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers of GET /api/v1/territories/T/work, /work/lapses and /work/irregular. */
#include "client/services/gateway/views/staff/work_list.h"

#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/ledger_scan.h"
#include "client/services/gateway/views/staff/irregular_applications.h"

static const struct kz_paging paging = {KZ_CURSOR_AFTER, KZ_PAGE_LIMIT_MAX, KZ_PAGE_LIMIT_MAX};

void kz_get_work_list(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_page_request page;

    if (kz_paging_read(call, paging, &page))
        kz_reply(call, 200, kz_view_work_list(&view, (uint32_t)call->numbers[0], &page));
}

void kz_get_lapses(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_page_request page;

    if (kz_paging_read(call, paging, &page))
        kz_reply(call, 200, kz_view_lapses(&view, (uint32_t)call->numbers[0], &page));
}

static void reply_irregular(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_page_request page;

    if (kz_paging_read(call, paging, &page))
        kz_reply(
            call, 200,
            kz_view_irregular(&view, call->gateway->irregular, (uint32_t)call->numbers[0], &page));
}

void kz_get_irregular(struct kz_call *call)
{
    kz_ledger_scan_run(call, reply_irregular);
}
