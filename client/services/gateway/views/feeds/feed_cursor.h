/* SPDX-License-Identifier: Apache-2.0 */
/* A reader's place in a feed. It depends only on the items that the reader may see and on public
 * facts about the cluster, so any gateway continues from it and it reveals nothing.
 *
 * A client gets these bytes as hexadecimal digits. Later releases keep the layout.
 *
 *     offset  size  field
 *          0     1  KZ_FEED_VERSION
 *          1     1  the feed's view
 *          2     4  the feed's number
 *          6    12  position, start and end
 *         18     8  mark
 *         26    16  cluster
 *         42    16  parent
 *         58     4  fork
 *         62     4  XXH3-64 of the bytes before it, cut to 32 bits
 */
#ifndef KZ_VIEWS_FEED_CURSOR_H
#define KZ_VIEWS_FEED_CURSOR_H

#include "client/lib/trust/voter_history.h"
#include "client/replay/history/feed_rows.h"

#define KZ_FEED_CURSOR_SIZE      66
#define KZ_FEED_CURSOR_TEXT_SIZE (2 * KZ_FEED_CURSOR_SIZE + 1)

struct kz_feed_cursor {
    uint8_t version;
    struct kz_feed_id feed;
    uint32_t position; /* That of the next item. */
    uint32_t start;    /* An item before this position is sent only if it is still present. */
    uint32_t end;      /* The number of items that the feed had. */
    uint64_t mark;     /* kz_feed_cursor_mark() of the item before `position`, or 0. */
    uint8_t cluster[KZ_ID_SIZE];
    /* The cluster from which that one was restored, and the last entry that it kept, or zeros. */
    uint8_t parent[KZ_ID_SIZE];
    uint32_t fork;
};

/* Returns a cursor before the first item of FEED, in the ledger that has the history VOTERS. */
struct kz_feed_cursor kz_feed_cursor_first(struct kz_feed_id feed,
                                           const struct kz_voter_history *voters);

/* Tells ITEM from one that has its position in another history with the same cluster id. */
uint64_t kz_feed_cursor_mark(const struct kz_feed_item *item);

/* Returns the last entry that CURSOR's cluster shares with the other one that has the history
 * VOTERS, or 0 if that is unknown. */
uint64_t kz_feed_cursor_kept(const struct kz_feed_cursor *cursor,
                             const struct kz_voter_history *voters);

char *kz_feed_cursor_encode(const struct kz_feed_cursor *cursor,
                            char out[static KZ_FEED_CURSOR_TEXT_SIZE]);

/* Returns false unless TEXT is an unchanged cursor. */
bool kz_feed_cursor_decode(const char *text, struct kz_feed_cursor *out_cursor);

#endif
