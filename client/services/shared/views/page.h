/* SPDX-License-Identifier: Apache-2.0 */
/* The paging of all lists. A request has the query parameters `limit` and `cursor`, and a response
 * has the member `next`, which is the `cursor` of the following page. */
#ifndef KZ_VIEWS_PAGE_H
#define KZ_VIEWS_PAGE_H

#include <jansson.h>
#include <stdint.h>

#define KZ_PAGE_LIMIT_MAX    1000
#define KZ_PAGE_WHOLE        UINT32_MAX /* A limit that includes every item. */
#define KZ_PAGE_PROBLEM_SIZE 100

/* What a list's cursor means. Each kind also has a query parameter of its own name. */
enum kz_cursor_kind {
    KZ_CURSOR_FIRST,  /* The position of the page's first item, counted from 1. */
    KZ_CURSOR_AFTER,  /* The page has the applications with greater numbers. */
    KZ_CURSOR_BEFORE, /* The page has the items with smaller ids. */
};

/* How one list is paged. */
struct kz_paging {
    enum kz_cursor_kind cursor_kind;
    uint32_t limit_default;
    uint32_t limit_max;
};

/* The paging of a list that is returned whole unless the client asks for a page. */
#define KZ_PAGING_OPTIONAL ((struct kz_paging){KZ_CURSOR_FIRST, KZ_PAGE_WHOLE, KZ_PAGE_LIMIT_MAX})

struct kz_page_request {
    uint64_t cursor;
    uint32_t limit;
    bool has_cursor;   /* True if the query has a cursor. */
    bool is_requested; /* True if the query has a cursor or a limit. */
};

/* Reads the page that QUERY asks for. If a parameter is invalid, returns false and describes it in
 * OUT_PROBLEM. */
bool kz_page_read(const char *query, struct kz_paging paging, struct kz_page_request *out_page,
                  char out_problem[static KZ_PAGE_PROBLEM_SIZE]);

/* Returns the value of `next` for the cursor NEXT, which is 0 after the last page. */
json_t *kz_page_next(uint64_t next);

/* The remaining functions are for KZ_CURSOR_FIRST, and a list of COUNT items. */

/* Returns the number of items on PAGE. */
uint32_t kz_page_count(const struct kz_page_request *page, uint64_t count);

/* Returns the cursor of the page after PAGE, or 0 if there is none. */
uint64_t kz_page_following(const struct kz_page_request *page, uint64_t count);

/* If PAGE was requested, reduces the array MEMBER of RESPONSE to it, and adds `next`. Returns
 * RESPONSE, which may be NULL. */
json_t *kz_page_cut(const struct kz_page_request *page, json_t *response, const char *member);

#endif
