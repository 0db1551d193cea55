/* SPDX-License-Identifier: Apache-2.0 */
/* Ranks actors against a text that an administrator has typed. */
#ifndef KZ_VIEWS_ACTOR_SEARCH_H
#define KZ_VIEWS_ACTOR_SEARCH_H

#include "client/services/gateway/details/territory_index.h"
#include "client/services/gateway/views/views.h"

struct kz_actor_search;

/* TEXT must be shorter than KZ_TERRITORY_TEXT_SIZE. If it has words, the function reads every row
 * of TERRITORIES once. The search is valid until the state machine changes. */
struct kz_actor_search *kz_actor_search_create(const struct kz_view *view,
                                               struct kz_territory_index *territories,
                                               const char *text);
void kz_actor_search_destroy(struct kz_actor_search *search);

/* Returns 0 if ACTOR does not match, and otherwise a score that is higher for a better match.
 *
 * An actor matches if each word of the text begins a word in the name of its kindergarten, or in
 * the name, district or region of its territory. It also matches if the text is 4 to 16 consecutive
 * ones of the 16 digits by which people compare its key. A text without words matches every actor.
 */
uint32_t kz_actor_search_score(const struct kz_actor_search *search,
                               const struct kz_actor_fields *actor);

#endif
