/* SPDX-License-Identifier: Apache-2.0 */
/* The clerks' work list: the applications of a territory that need a clerk's attention. It is read
 * in pages of bounded cost, so a page can be empty although more pages follow. */
#ifndef KZ_VIEWS_WORK_LIST_H
#define KZ_VIEWS_WORK_LIST_H

#include "client/services/gateway/views/views.h"

/* A request for one page. */
struct kz_work_page {
    uint32_t territory;
    struct kz_page_request bounds;
    /* Returns a new row for APPLICATION, which `skips_settled` lets pass, or NULL to omit it. */
    json_t *(*describe)(void *context, const struct kz_application_view *application);
    void *context;
};

/* Returns a new object with the members `applications` and `next`. */
json_t *kz_work_page_read(const struct kz_machine *machine, const struct kz_work_page *page);

/* Returns a row with the members that all parts of the work list have. */
json_t *kz_work_row(const struct kz_application_view *application, const char *reason);

/* Returns one page of the schema `WorkList`, or NULL for an unknown territory. */
json_t *kz_view_work_list(const struct kz_view *view, uint32_t territory,
                          const struct kz_page_request *bounds);

/* Returns one page of the schema `Lapses`. TERRITORY must exist. */
json_t *kz_view_lapses(const struct kz_view *view, uint32_t territory,
                       const struct kz_page_request *bounds);

#endif
