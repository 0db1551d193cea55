/* SPDX-License-Identifier: Apache-2.0 */
/* Limits the findings of a whole ledger to some territories, without another replay. */
#ifndef KZ_AUDIT_PAGE_AREA_LISTING_H
#define KZ_AUDIT_PAGE_AREA_LISTING_H

#include "client/audit/territory_filter.h"
#include "client/replay/report/listing/listing.h"

/* It owns only the arrays of its findings. Their contents belong to the whole listing. */
struct kz_area_listing {
    struct kz_listing listing;
    struct kz_favour_list list;
};

void kz_area_listing_init(struct kz_area_listing *area, const struct kz_listing *whole,
                          const struct kz_territory_filter *territories);
void kz_area_listing_finish(struct kz_area_listing *area);

#endif
