/* SPDX-License-Identifier: Apache-2.0 */
/* Applies views/base/page.h to a call. */
#include "client/services/gateway/api/call/paging.h"

#include "client/services/gateway/api/call/reply.h"

bool kz_paging_read(struct kz_call *call, struct kz_paging paging, struct kz_page_request *out_page)
{
    char problem[KZ_PAGE_PROBLEM_SIZE];

    if (kz_page_read(call->request->query, paging, out_page, problem)) return true;
    kz_reply_error(call, "invalid", problem);
    return false;
}

void kz_paging_reply(struct kz_call *call, json_t *response, const char *member)
{
    struct kz_page_request page;

    if (kz_paging_read(call, KZ_PAGING_OPTIONAL, &page)) {
        kz_reply(call, 200, kz_page_cut(&page, response, member));
    } else {
        json_decref(response);
    }
}
