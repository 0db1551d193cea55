/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that list, read and search the territories. */
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/views/territories/territory_list.h"
#include "client/services/gateway/views/territories/territory_search.h"

#include <stdlib.h>
#include <string.h>

void kz_get_territories(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_page_request page;

    if (!kz_paging_read(call, KZ_PAGING_OPTIONAL, &page)) return;
    char *text =
        kz_territory_list_write(call->gateway->territory_lists[call->language], &view, &page);
    if (text == NULL) {
        kz_call_run_again(call);
        return;
    }
    kz_reply_text(call, text, strlen(text));
    free(text);
}

void kz_get_territory(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    json_t *territory = kz_view_territory(&view, (uint32_t)call->numbers[0]);

    if (territory == NULL) {
        kz_reply_error(call, "unknown_territory", NULL);
    } else {
        kz_reply(call, 200, territory);
    }
}

void kz_get_territory_search(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const char *parameters = call->request->query;
    struct kz_territory_query query = {.among_count = 0};
    const struct kz_paging paging = {KZ_CURSOR_FIRST, KZ_TERRITORY_PAGE, KZ_TERRITORY_PAGE_MAX};
    struct kz_page_request page;

    if (!kz_http_query_text(parameters, "text", query.text, sizeof query.text)) {
        kz_reply_error(call, "invalid",
                       "text: must be percent-encoded UTF-8 of at most 255 bytes, without control "
                       "characters");
    } else if (!kz_http_query_numbers(parameters, "among", 1, query.among, KZ_TERRITORY_AMONG_MAX,
                                      &query.among_count)) {
        kz_reply_error(call, "invalid",
                       "among: must be at most 200 territory numbers, separated by commas");
    } else if (!kz_territory_index_update(call->gateway->territory_index, view.machine,
                                          view.directory)) {
        kz_call_run_again(call);
    } else if (kz_paging_read(call, paging, &page)) {
        kz_reply(call, 200,
                 kz_view_territory_search(&view, call->gateway->territory_index, &query, &page));
    }
}
