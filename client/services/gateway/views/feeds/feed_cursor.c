/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes the cursors of feeds, and relates them to the restores of a ledger. */
#include "client/services/gateway/views/feeds/feed_cursor.h"

#include "statemachine/base/bytes.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>

#define CHECKED_SIZE (KZ_FEED_CURSOR_SIZE - 4)

struct kz_feed_cursor kz_feed_cursor_first(struct kz_feed_id feed,
                                           const struct kz_voter_history *voters)
{
    struct kz_feed_cursor cursor = {.version = KZ_FEED_VERSION, .feed = feed};

    memcpy(cursor.cluster, voters->cluster, KZ_ID_SIZE);
    for (unsigned i = 0; i < voters->count; i++) {
        const struct kz_voter_period *period = &voters->periods[i];
        if (period->until <= cursor.fork ||
            memcmp(period->cluster, cursor.cluster, KZ_ID_SIZE) == 0)
            continue;
        memcpy(cursor.parent, period->cluster, KZ_ID_SIZE);
        cursor.fork = (uint32_t)period->until;
    }
    return cursor;
}

uint64_t kz_feed_cursor_mark(const struct kz_feed_item *item)
{
    const int64_t facts[] = {item->application, item->entry, item->time / 1000,
                             item->values.last_day};

    return kz_hash64(facts, sizeof facts, 0);
}

uint64_t kz_feed_cursor_kept(const struct kz_feed_cursor *cursor,
                             const struct kz_voter_history *voters)
{
    uint64_t kept = kz_voter_history_kept(voters, cursor->cluster, voters->cluster);
    if (kept != 0) return kept;

    /* A second restore can discard the whole cluster that the first one made. */
    kept = kz_voter_history_kept(voters, cursor->parent, voters->cluster);
    return kept < cursor->fork ? kept : cursor->fork;
}

char *kz_feed_cursor_encode(const struct kz_feed_cursor *cursor,
                            char out[static KZ_FEED_CURSOR_TEXT_SIZE])
{
    uint8_t bytes[KZ_FEED_CURSOR_SIZE];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    kz_write_u8(&writer, cursor->version);
    kz_write_u8(&writer, cursor->feed.view);
    kz_write_u32(&writer, cursor->feed.number);
    kz_write_u32(&writer, cursor->position);
    kz_write_u32(&writer, cursor->start);
    kz_write_u32(&writer, cursor->end);
    kz_write_u64(&writer, cursor->mark);
    kz_write_bytes(&writer, cursor->cluster, KZ_ID_SIZE);
    kz_write_bytes(&writer, cursor->parent, KZ_ID_SIZE);
    kz_write_u32(&writer, cursor->fork);
    kz_write_u32(&writer, (uint32_t)kz_hash64(bytes, CHECKED_SIZE, 0));
    return kz_hex_write(bytes, sizeof bytes, out);
}

bool kz_feed_cursor_decode(const char *text, struct kz_feed_cursor *out_cursor)
{
    uint8_t bytes[KZ_FEED_CURSOR_SIZE];
    struct kz_feed_cursor cursor = {};

    if (!kz_hex_read(text, bytes, sizeof bytes)) return false;
    struct kz_reader reader = kz_reader_init(bytes, sizeof bytes);
    cursor.version = kz_read_u8(&reader);
    cursor.feed.view = kz_read_u8(&reader);
    cursor.feed.number = kz_read_u32(&reader);
    cursor.position = kz_read_u32(&reader);
    cursor.start = kz_read_u32(&reader);
    cursor.end = kz_read_u32(&reader);
    cursor.mark = kz_read_u64(&reader);
    kz_read_array(&reader, cursor.cluster, KZ_ID_SIZE);
    kz_read_array(&reader, cursor.parent, KZ_ID_SIZE);
    cursor.fork = kz_read_u32(&reader);
    if (kz_read_u32(&reader) != (uint32_t)kz_hash64(bytes, CHECKED_SIZE, 0) ||
        cursor.position > cursor.end || cursor.start > cursor.end)
        return false;
    *out_cursor = cursor;
    return true;
}
