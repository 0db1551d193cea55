/* SPDX-License-Identifier: Apache-2.0 */
/* The irregular applications: those that an actor with the role `portal` entered although the
 * territory was closed, or did not take the birth year, at that time. The gateway refuses them, but
 * the rules do not, so they can arrive through libkezek.
 *
 * Invariants:
 * 1. The past is derived from the ledger alone, so a restart or another gateway finds the same.
 * 2. An application is listed while it is live, until staff correct, redate or reinstate it.
 */
#ifndef KZ_VIEWS_IRREGULAR_APPLICATIONS_H
#define KZ_VIEWS_IRREGULAR_APPLICATIONS_H

#include "client/services/gateway/views/views.h"

struct kz_irregular;

struct kz_irregular *kz_irregular_create(void);
void kz_irregular_destroy(struct kz_irregular *irregular);

/* Notes ENTRY, whose index is INDEX. Call it for every accepted entry of the ledger, in order. */
void kz_irregular_add_entry(struct kz_irregular *irregular, uint64_t index,
                            const struct kz_entry *entry);

/* Returns PAGE of the schema `Irregular`, or NULL for an unknown territory. The cost is bounded,
 * and does not depend on the number of regular applications. */
json_t *kz_view_irregular(const struct kz_view *view, const struct kz_irregular *irregular,
                          uint32_t territory, const struct kz_page_request *page);

#endif
