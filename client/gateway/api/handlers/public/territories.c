/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that list, read and search the territories. */
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/views/territories/territory_list.h"
#include "client/gateway/views/territories/territory_search.h"

#include <stdlib.h>
#include <string.h>

void kz_get_territories(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    char *text = kz_territory_list_write(call->gateway->territory_lists[call->language], &view);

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

/* Reads the parameter `among` into QUERY. Returns false if it is malformed or too long. */
static bool read_among(const char *parameters, struct kz_territory_query *query)
{
    char text[KZ_HTTP_HEAD_SIZE_MAX];

    if (!kz_http_query_text(parameters, "among", text, sizeof text)) return false;
    for (char *next = text; *next != '\0';) {
        if (next != text && *next++ != ',') return false;
        if (*next < '1' || *next > '9' || query->among_count == KZ_TERRITORY_AMONG_MAX)
            return false;
        uint64_t number = strtoull(next, &next, 10);
        if (number > UINT32_MAX) return false;
        query->among[query->among_count++] = (uint32_t)number;
    }
    return true;
}

void kz_get_territory_search(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    const char *parameters = call->request->query;
    struct kz_territory_query query = {.among_count = 0};
    int64_t first = 1;
    int64_t limit = KZ_TERRITORY_PAGE;

    if (!kz_http_query_text(parameters, "text", query.text, sizeof query.text)) {
        kz_reply_error(call, "invalid",
                       "text: must be percent-encoded UTF-8 of at most 255 bytes, without control "
                       "characters");
    } else if (!read_among(parameters, &query)) {
        kz_reply_error(call, "invalid",
                       "among: must be at most 200 territory numbers, separated by commas");
    } else if (!kz_http_query_number(parameters, "first", 1, INT32_MAX, &first)) {
        kz_reply_error(call, "invalid", "first: must be a position, counted from 1");
    } else if (!kz_http_query_number(parameters, "limit", 1, KZ_TERRITORY_PAGE_MAX, &limit)) {
        kz_reply_error(call, "invalid", "limit: must be a number between 1 and 100");
    } else {
        kz_reply(call, 200,
                 kz_view_territory_search(&view, call->gateway->territory_index, &query,
                                          (uint32_t)first, (uint32_t)limit));
    }
}
