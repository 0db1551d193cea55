/* SPDX-License-Identifier: Apache-2.0 */
/* The current and the recently ended referrals to one kindergarten. */
#ifndef KZ_VIEWS_REFERRALS_H
#define KZ_VIEWS_REFERRALS_H

#include "client/replay/history/change_index.h"
#include "client/services/gateway/views/views.h"

/* Returns a JSON object with the members `referred` and `ended` of the schema OwnKindergarten, or
 * NULL if KINDERGARTEN does not exist. The cost is linear in the history of the queues of its own
 * territory. */
json_t *kz_view_referrals(const struct kz_view *view, const struct kz_change_index *changes,
                          uint32_t kindergarten);

#endif
