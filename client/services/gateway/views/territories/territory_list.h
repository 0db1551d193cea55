/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the list of all territories. It has megabytes in a whole country, so the serialized items
 * are kept, and only their times are written again.
 *
 * Invariant: an item is used only while its territory's name, details and policy are unchanged.
 */
#ifndef KZ_VIEWS_TERRITORY_LIST_H
#define KZ_VIEWS_TERRITORY_LIST_H

#include "client/services/gateway/views/views.h"

/* The list in one language. */
struct kz_territory_list;

struct kz_territory_list *kz_territory_list_create(void);
void kz_territory_list_destroy(struct kz_territory_list *list); /* LIST may be NULL. */

/* Returns PAGE of the list as allocated JSON text, whose items equal those of kz_view_territory().
 * VIEW must have the same language in every call. One call serializes a limited number of new or
 * changed territories. If that is not enough, it returns NULL, and must be repeated. */
char *kz_territory_list_write(struct kz_territory_list *list, const struct kz_view *view,
                              const struct kz_page_request *page);

#endif
