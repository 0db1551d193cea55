/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the public JSON that helps a family to choose: which kindergartens have a group for its
 * child, and how sought after each is. */
#ifndef KZ_VIEWS_DEMAND_H
#define KZ_VIEWS_DEMAND_H

#include "client/services/gateway/views/views.h"

/* A cache of what each queue's history yields. That changes only when a day ends, so the first
 * request of a day reads the history, and the others take time linear in the kindergartens. */
struct kz_demand_cache;

/* CHANGES must outlive the cache. */
struct kz_demand_cache *kz_demand_cache_create(const struct kz_change_index *changes);
void kz_demand_cache_destroy(struct kz_demand_cache *cache);

/* Returns a new object in the schema Demand, or NULL if the territory does not exist. */
json_t *kz_view_demand(const struct kz_view *view, struct kz_demand_cache *cache,
                       struct kz_queue_id queue);

#endif
