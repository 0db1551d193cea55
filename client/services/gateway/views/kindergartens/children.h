/* SPDX-License-Identifier: Apache-2.0 */
/* The children that attend a kindergarten, arrive at it or wish for it. The lists never name
 * another kindergarten or a transfer's number, so a head cannot follow an exchange. */
#ifndef KZ_VIEWS_CHILDREN_H
#define KZ_VIEWS_CHILDREN_H

#include "client/services/gateway/views/views.h"

/* Returns an object with the members `attending`, `arriving` and `wishing` of the schema
 * OwnKindergarten. It is empty before version 5 of the rules. The cost is linear in the number of
 * these children. */
json_t *kz_view_children(const struct kz_view *view, uint32_t kindergarten);

#endif
