/* SPDX-License-Identifier: Apache-2.0 */
/* A page of a feed, as JSON. */
#ifndef KZ_VIEWS_FEED_PAGE_H
#define KZ_VIEWS_FEED_PAGE_H

#include "client/services/gateway/views/feeds/feed_cursor.h"
#include "client/services/gateway/views/views.h"

/* Returns the allocated text of the page that follows CURSOR, and stores its length in OUT_SIZE.
 * ITEMS are the COUNT items from the cursor's position on, and at most LIMIT of them become rows.
 * LOCAL is their territory. */
char *kz_feed_page_write(const struct kz_machine *machine, const struct kz_local *local,
                         struct kz_feed_cursor cursor, const struct kz_feed_item *items,
                         uint32_t count, uint32_t limit, size_t *out_size);

#endif
