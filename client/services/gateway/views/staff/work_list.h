/* SPDX-License-Identifier: Apache-2.0 */
/* The clerks' work list: the applications of a territory that need a clerk's attention. */
#ifndef KZ_VIEWS_WORK_LIST_H
#define KZ_VIEWS_WORK_LIST_H

#include "client/services/gateway/views/views.h"
#include "client/services/shared/views/work_page.h"

/* Returns one page of the schema `WorkList`, or NULL for an unknown territory. */
json_t *kz_view_work_list(const struct kz_view *view, uint32_t territory,
                          const struct kz_page_request *bounds);

/* Returns one page of the schema `Lapses`. TERRITORY must exist. */
json_t *kz_view_lapses(const struct kz_view *view, uint32_t territory,
                       const struct kz_page_request *bounds);

#endif
