/* SPDX-License-Identifier: Apache-2.0 */
/* A cache of the queue positions that applications had 30 days ago. These do not change until
 * midnight, so the day's first request about a queue computes them for the whole queue. */
#ifndef KZ_API_PAST_POSITION_CACHE_H
#define KZ_API_PAST_POSITION_CACHE_H

#include "client/replay/mirror/mirror.h"
#include "client/services/gateway/views/views.h"

#define KZ_PAST_DAYS 30

struct kz_past_positions;

struct kz_past_positions *kz_past_positions_create(void);
void kz_past_positions_destroy(struct kz_past_positions *cache);

/* Writes to OUT_PAST the queue position that APPLICATION had 30 days before TODAY. Returns false if
 * the application was in a different queue on that date, or has since arrived through a bulk
 * operation. The caller must then compute the position from the application's own history.
 *
 * A lookup costs O(log n) for a queue of n children. The first lookup in a queue on each day fills
 * the cache. That costs O(n log n), or about 20 ms for 100,000 children.
 */
bool kz_past_positions_find(struct kz_past_positions *cache, struct kz_mirror *mirror,
                            const struct kz_application_view *application, int32_t today,
                            struct kz_past_position *out_past);

/* Keeps PAST until midnight. kz_past_positions_find() must just have failed for APPLICATION. */
void kz_past_positions_store(struct kz_past_positions *cache,
                             const struct kz_application_view *application,
                             struct kz_past_position past);

#endif
