/* SPDX-License-Identifier: Apache-2.0 */
/* One page of a list of a territory's applications, such as the clerks' work list. Its cost is
 * bounded, so a page can be empty although more pages follow. */
#ifndef KZ_VIEWS_WORK_PAGE_H
#define KZ_VIEWS_WORK_PAGE_H

#include "client/services/shared/views/page.h"
#include "statemachine/rules/machine.h"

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

#endif
