/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the items of a feed (feed_rows.h) from the queue change index. Positions count from 0, and
 * the cost of an item does not depend on its position. */
#ifndef KZ_HISTORY_FEED_READER_H
#define KZ_HISTORY_FEED_READER_H

#include "client/replay/history/change_index.h"
#include "client/replay/history/feed_rows.h"

uint32_t kz_feed_count(const struct kz_change_index *changes, struct kz_feed_id feed);

/* Returns the item at POSITION, which must be below the count. It may wait for the disk. */
struct kz_feed_item kz_feed_at(const struct kz_change_index *changes, struct kz_feed_id feed,
                               uint32_t position);

/* Consecutive items, which an event loop can get without waiting for the disk. */
struct kz_feed_slice {
    struct kz_feed_id feed;
    struct kz_feed_item *items;
    uint32_t count;
    uint32_t stored_count; /* This many of the first items are still to be read from the file. */
    uint32_t *stored_rows;
    int file;
};

/* Begins the slice of the COUNT items from FIRST on, which must exist, and copies those that are in
 * ordinary memory. */
struct kz_feed_slice kz_feed_slice_begin(const struct kz_change_index *changes,
                                         struct kz_feed_id feed, uint32_t first, uint32_t count);

/* Reads the other items. Any thread may call it while the index is open. Errors: KZ_IO. */
enum kz_status kz_feed_slice_read(struct kz_feed_slice *slice, struct kz_error *error);
void kz_feed_slice_finish(struct kz_feed_slice *slice);

#endif
