/* SPDX-License-Identifier: Apache-2.0 */
/* Where children stood 30 days ago. That does not change until midnight, so the first question of a
 * day about a queue works it out for all who wait there. */
#ifndef KZ_PAST_H
#define KZ_PAST_H

#include "client/gateway/views/view.h"
#include "client/replay/mirror/mirror.h"

#define KZ_PAST_DAYS 30

struct kz_pasts;

struct kz_pasts *kz_pasts_create(void);
void kz_pasts_destroy(struct kz_pasts *pasts);

/* Finds where APPLICATION stood. O(log n), and once a day O(n log n): some 20 ms for a hundred
 * thousand children. Returns: false if it has come from another queue since, so that only its own
 * story tells. */
bool kz_pasts_find(struct kz_pasts *pasts, struct kz_follower *follower,
                   const struct kz_application_view *application, int32_t today,
                   struct kz_past *out_past);

#endif
