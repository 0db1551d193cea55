/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the paging parameters of a query, and computes the bounds of a page. */
#include "client/services/shared/views/page.h"

#include "client/services/shared/requests/http_query.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdio.h>

static const struct {
    const char *name;
    int64_t min;
    int64_t max;
    int64_t start; /* The cursor of the first page. */
} cursor_kinds[] = {
    [KZ_CURSOR_FIRST] = {"first", 1, UINT32_MAX, 1},
    [KZ_CURSOR_AFTER] = {"after", 0, UINT32_MAX, 0},
    [KZ_CURSOR_BEFORE] = {"before", 0, INT64_MAX, INT64_MAX},
};

bool kz_page_read(const char *query, struct kz_paging paging, struct kz_page_request *out_page,
                  char out_problem[static KZ_PAGE_PROBLEM_SIZE])
{
    const char *name = cursor_kinds[paging.cursor_kind].name;
    int64_t min = cursor_kinds[paging.cursor_kind].min;
    int64_t max = cursor_kinds[paging.cursor_kind].max;
    int64_t cursor = -1;
    int64_t limit = -1;

    if (!kz_http_query_number(query, name, min, max, &cursor)) {
        (void)snprintf(out_problem, KZ_PAGE_PROBLEM_SIZE,
                       "%s: must be a number between %" PRId64 " and %" PRId64, name, min, max);
        return false;
    }
    /* `cursor` is read last, so that a client can add it to the request for its first page. */
    if (!kz_http_query_number(query, "cursor", min, max, &cursor)) {
        (void)snprintf(
            out_problem, KZ_PAGE_PROBLEM_SIZE,
            "cursor: must be the `next` of the previous page; omit it for the first page");
        return false;
    }
    if (!kz_http_query_number(query, "limit", 1, paging.limit_max, &limit)) {
        (void)snprintf(out_problem, KZ_PAGE_PROBLEM_SIZE,
                       "limit: must be a number between 1 and %" PRIu32, paging.limit_max);
        return false;
    }
    *out_page = (struct kz_page_request){
        .cursor = (uint64_t)(cursor < 0 ? cursor_kinds[paging.cursor_kind].start : cursor),
        .limit = limit < 0 ? paging.limit_default : (uint32_t)limit,
        .has_cursor = cursor >= 0,
        .is_requested = cursor >= 0 || limit >= 0,
    };
    return true;
}

json_t *kz_page_next(uint64_t next)
{
    return next == 0 ? json_null() : json_integer((json_int_t)next);
}

uint32_t kz_page_count(const struct kz_page_request *page, uint64_t count)
{
    KZ_ASSERT(page->cursor > 0 && page->limit > 0);
    uint64_t left = page->cursor > count ? 0 : count - page->cursor + 1;
    return left < page->limit ? (uint32_t)left : page->limit;
}

uint64_t kz_page_following(const struct kz_page_request *page, uint64_t count)
{
    uint64_t next = page->cursor + page->limit;
    return next <= count ? next : 0;
}

json_t *kz_page_cut(const struct kz_page_request *page, json_t *response, const char *member)
{
    if (response == NULL || !page->is_requested) return response;
    const json_t *whole = json_object_get(response, member);
    size_t count = json_array_size(whole);
    json_t *items = json_array();

    KZ_ASSERT(json_is_array(whole));
    for (uint32_t i = 0; i < kz_page_count(page, count); i++)
        (void)json_array_append(items, json_array_get(whole, page->cursor - 1 + i));
    (void)json_object_set_new(response, member, items);
    (void)json_object_set_new(response, "next", kz_page_next(kz_page_following(page, count)));
    return response;
}
