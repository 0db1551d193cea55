/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the response to a search for territories. */
#ifndef KZ_VIEWS_TERRITORY_SEARCH_H
#define KZ_VIEWS_TERRITORY_SEARCH_H

#include "client/services/gateway/details/territory_index.h"
#include "client/services/gateway/views/views.h"

/* The default size of a page. An installation whose open and unopened territories fit on one page
 * is "small": the portal lists them instead of searching, and starts with the first one. */
#define KZ_TERRITORY_PAGE     20
#define KZ_TERRITORY_PAGE_MAX 100

/* Returns the number, name, type and areas of TERRITORY, or NULL if it does not exist. */
json_t *kz_view_territory_names(const struct kz_view *view, uint32_t territory);

/* Returns PAGE of the matches of QUERY. */
json_t *kz_view_territory_search(const struct kz_view *view, struct kz_territory_index *index,
                                 const struct kz_territory_query *query,
                                 const struct kz_page_request *page);

/* Returns the number of the territory with which a small installation's pages start, or 0 if the
 * installation is large or empty. */
uint32_t kz_view_default_territory(const struct kz_view *view);

#endif
