/* SPDX-License-Identifier: Apache-2.0 */
/* What must hold in a ranked set between two calls. */
#ifndef KZ_QUEUE_CHECK_H
#define KZ_QUEUE_CHECK_H

#include "statemachine/containers/ranked_set.h"

/* Aborts if SET breaks an invariant of statemachine/containers/btree_node.h. O(n). */
void kz_ranked_check(const struct kz_ranked_pool *pool, const struct kz_ranked *set);

#endif
