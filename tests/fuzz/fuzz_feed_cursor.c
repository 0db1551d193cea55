/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the cursors of feeds. A cursor that decodes must encode to the same digits, and must
 * not be told that a restore kept more than it did. */
#include "client/services/gateway/views/feeds/feed_cursor.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>
#include <strings.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Cluster 2 was restored from the first 40 entries of the cluster whose id is all zeros. */
static const struct kz_voter_history voters = {
    .last = 50,
    .cluster = {2},
    .count = 2,
    .periods = {{.from = 1, .until = 40}, {.cluster = {2}, .from = 41, .until = 50}},
};

static void check(const char *text)
{
    char encoded[KZ_FEED_CURSOR_TEXT_SIZE];
    struct kz_feed_cursor cursor;

    if (!kz_feed_cursor_decode(text, &cursor)) return;
    KZ_ASSERT(cursor.position <= cursor.end && cursor.start <= cursor.end);
    KZ_ASSERT(strcasecmp(kz_feed_cursor_encode(&cursor, encoded), text) == 0);
    KZ_ASSERT(kz_feed_cursor_kept(&cursor, &voters) <= 40);
    KZ_ASSERT(kz_feed_cursor_first(cursor.feed, &voters).fork == 40);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char text[2 * KZ_FEED_CURSOR_TEXT_SIZE] = "";
    uint8_t bytes[KZ_FEED_CURSOR_SIZE];

    if (size == 0 || size >= sizeof text) return 0;
    check(memcpy(text, data, size));
    if (!kz_hex_read(text, bytes, sizeof bytes)) return 0;
    /* The fuzzer cannot guess a checksum. */
    kz_put_u32(bytes + sizeof bytes - 4, (uint32_t)kz_hash64(bytes, sizeof bytes - 4, 0));
    check(kz_hex_write(bytes, sizeof bytes, text));
    return 0;
}
