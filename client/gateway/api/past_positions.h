/* SPDX-License-Identifier: Apache-2.0 */
/* Where children stood 30 days ago. That does not change until midnight, so the first question of a
 * day about a queue works it out for all who wait there. */
#ifndef KZ_API_PAST_POSITIONS_H
#define KZ_API_PAST_POSITIONS_H

#include "client/gateway/views/view.h"
#include "client/replay/mirror/mirror.h"

#define KZ_PAST_DAYS 30

struct kz_past_positions;

struct kz_past_positions *kz_past_positions_create(void);
void kz_past_positions_destroy(struct kz_past_positions *pasts);

/* Finds where APPLICATION stood. O(log n), and once a day O(n log n): some 20 ms for a hundred
 * thousand children. Returns: false if it has come from another queue since, so that only its own
 * story tells. */
bool kz_past_positions_find(struct kz_past_positions *pasts, struct kz_mirror *follower,
                            const struct kz_application_view *application, int32_t today,
                            struct kz_past_position *out_past);

#endif
