/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a feed's rows in its list. A slice reads the mapped ones from the file instead, because the
 * index may replace its mapping while another thread reads. */
#include "client/replay/history/feed_reader.h"

#include "log/files/file_io.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

#define WINDOW_ROWS 128 /* One read takes at most this many. */

uint32_t kz_feed_count(const struct kz_change_index *changes, struct kz_feed_id feed)
{
    return kz_change_index_history(changes, kz_feed_list(feed)).count;
}

struct kz_feed_item kz_feed_at(const struct kz_change_index *changes, struct kz_feed_id feed,
                               uint32_t position)
{
    const struct kz_queue_history history = kz_change_index_history(changes, kz_feed_list(feed));

    KZ_ASSERT(position < history.count);
    return kz_feed_item_of(feed, kz_queue_history_at(history, position) - 1);
}

struct kz_feed_slice kz_feed_slice_begin(const struct kz_change_index *changes,
                                         struct kz_feed_id feed, uint32_t first, uint32_t count)
{
    const struct kz_queue_history history = kz_change_index_history(changes, kz_feed_list(feed));
    struct kz_feed_slice slice = {
        .feed = feed,
        .items = kz_alloc_zeroed((count + 1) * sizeof *slice.items),
        .count = count,
        .stored_rows = kz_alloc_zeroed((count + 1) * sizeof *slice.stored_rows),
        .file = changes->file,
    };

    KZ_ASSERT(first + (uint64_t)count <= history.count);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t row = history.rows[first + i] - 1;
        if (row < changes->mapped) {
            slice.stored_rows[slice.stored_count++] = row;
        } else {
            slice.items[i] = kz_feed_item_of(feed, &changes->rows[row]);
        }
    }
    return slice;
}

enum kz_status kz_feed_slice_read(struct kz_feed_slice *slice, struct kz_error *error)
{
    static const char name[] = "the queue change index";
    struct kz_step window[WINDOW_ROWS];

    for (uint32_t i = 0; i < slice->stored_count;) {
        uint32_t first = slice->stored_rows[i];
        uint32_t end = i + 1;
        while (end < slice->stored_count && slice->stored_rows[end] + 2 - first <= WINDOW_ROWS)
            end++;
        size_t wanted = (slice->stored_rows[end - 1] + 2 - first) * sizeof window[0];
        size_t size = 0;
        enum kz_status status = kz_file_read_at(slice->file, name, first * sizeof window[0], wanted,
                                                window, &size, error);
        if (status != KZ_OK) return status;
        if (size < wanted) return kz_error_set(error, KZ_IO, "%s was truncated", name);
        for (; i < end; i++)
            slice->items[i] = kz_feed_item_of(slice->feed, &window[slice->stored_rows[i] - first]);
    }
    return KZ_OK;
}

void kz_feed_slice_finish(struct kz_feed_slice *slice)
{
    free(slice->items);
    free(slice->stored_rows);
    *slice = (struct kz_feed_slice){};
}
