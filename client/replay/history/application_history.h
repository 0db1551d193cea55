/* SPDX-License-Identifier: Apache-2.0 */
/* What happened to one application, and what moved its position, by a trail. */
#ifndef KZ_HISTORY_APPLICATION_HISTORY_H
#define KZ_HISTORY_APPLICATION_HISTORY_H

#include "client/replay/explain/explainer.h"
#include "client/replay/history/change_index.h"

/* Is told each MOVE, in order. STEP is one of its entry's: it has its index, its time and the local
 * time of the territory. Both are valid during the call. */
typedef void (*kz_story_visit)(void *context, const struct kz_step *step,
                               const struct kz_move *move);

/* Tells the moves of APPLICATION in the entries up to TO. It follows the queues in which the
 * application stood, each from its beginning, so the cost is O(steps of these queues). Returns:
 * false if there is no such application, or the rules refused it; or without memory. */
bool kz_application_history_read(const struct kz_change_index *trail, uint64_t application,
                                 uint64_t to, kz_story_visit visit, void *context);

#endif
