/* SPDX-License-Identifier: Apache-2.0 */
/* SHA-256 (FIPS 180-4) without OpenSSL, behind log/merkle/hash.h and log/merkle/sha256.h. A group
 * of messages is hashed four at a time, each in one lane of a 128-bit vector. */
#include "log/merkle/sha256.h"

#include "client/audit/page/platform/sha256_compression.h"
#include "log/merkle/hash.h"
#include "statemachine/base/assert.h"

#include <string.h>

#define BLOCK_SIZE 64
#define LANES      4

typedef uint32_t lanes __attribute__((vector_size(4 * LANES)));

/* BYTES, preceded by the byte PREFIX if PREFIX_SIZE is 1. */
struct hashed_message {
    const uint8_t *bytes;
    size_t size;
    uint8_t prefix_size;
    uint8_t prefix;
};

/* Reads four big-endian words. WebAssembly can swap bytes only with a shuffle. */
static lanes load_swapped(const void *words)
{
    uint8_t __attribute__((vector_size(sizeof(lanes)))) bytes;
    memcpy(&bytes, words, sizeof bytes);
    return (lanes)__builtin_shufflevector(bytes, bytes, 3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15,
                                          14, 13, 12);
}

/* These two are not inlined: a browser switches to optimized code only when a function is called.
 */
__attribute__((noinline)) static void compress_one(uint32_t state[static 8], const uint8_t *block)
{
    uint32_t w[16];
    for (size_t i = 0; i < 16; i += LANES) {
        lanes words = load_swapped(block + 4 * i);
        memcpy(w + i, &words, sizeof words);
    }
    KZ_SHA256_COMPRESS(uint32_t, state, w);
}

__attribute__((noinline)) static void compress_lanes(lanes state[static 8],
                                                     const uint8_t *blocks[static LANES])
{
    lanes w[16];
    for (size_t i = 0; i < 16; i++) {
        uint32_t words[LANES];
        for (unsigned lane = 0; lane < LANES; lane++)
            memcpy(&words[lane], blocks[lane] + 4 * i, 4);
        w[i] = load_swapped(words);
    }
    KZ_SHA256_COMPRESS(lanes, state, w);
}

static size_t count_blocks(const struct hashed_message *message)
{
    return (message->prefix_size + message->size + 8) / BLOCK_SIZE + 1;
}

/* Returns block NUMBER of the padded MESSAGE (section 5.1.1), which it assembles in BUFFER if
 * necessary. Blocks after the last one are zero. */
static const uint8_t *get_block(const struct hashed_message *message, size_t number,
                                uint8_t buffer[static BLOCK_SIZE])
{
    size_t skipped = number == 0 ? message->prefix_size : 0;
    size_t offset = number * BLOCK_SIZE + skipped - message->prefix_size;
    if (skipped == 0 && offset + BLOCK_SIZE <= message->size) return message->bytes + offset;
    if (skipped == 1 && BLOCK_SIZE - 1 <= message->size) {
        buffer[0] = message->prefix;
        memcpy(buffer + 1, message->bytes, BLOCK_SIZE - 1);
        return buffer;
    }

    memset(buffer, 0, BLOCK_SIZE);
    if (skipped == 1) buffer[0] = message->prefix;
    if (offset < message->size)
        memcpy(buffer + skipped, message->bytes + offset, message->size - offset);
    if (offset <= message->size) buffer[skipped + message->size - offset] = 0x80;
    if (number + 1 == count_blocks(message)) {
        uint64_t bits = __builtin_bswap64(8 * ((uint64_t)message->prefix_size + message->size));
        memcpy(buffer + BLOCK_SIZE - sizeof bits, &bits, sizeof bits);
    }
    return buffer;
}

static void store_hash(const uint32_t state[static 8], uint8_t out_hash[static KZ_SHA256_SIZE])
{
    const lanes halves[] = {load_swapped(state), load_swapped(state + LANES)};
    memcpy(out_hash, halves, sizeof halves);
}

static void hash_one(struct hashed_message message, uint8_t out_hash[static KZ_SHA256_SIZE])
{
    uint32_t state[8];
    uint8_t buffer[BLOCK_SIZE];

    memcpy(state, kz_sha256_first_state, sizeof state);
    for (size_t number = 0; number < count_blocks(&message); number++)
        compress_one(state, get_block(&message, number, buffer));
    store_hash(state, out_hash);
}

static void hash_lanes(const struct hashed_message messages[static LANES],
                       uint8_t (*out_hashes)[KZ_SHA256_SIZE])
{
    lanes state[8];
    for (unsigned i = 0; i < 8; i++)
        state[i] = (lanes){0} + kz_sha256_first_state[i];

    for (size_t number = 0, finished = 0; finished < LANES; number++) {
        uint8_t buffers[LANES][BLOCK_SIZE];
        const uint8_t *blocks[LANES];
        for (unsigned lane = 0; lane < LANES; lane++)
            blocks[lane] = get_block(&messages[lane], number, buffers[lane]);
        compress_lanes(state, blocks);
        for (unsigned lane = 0; lane < LANES; lane++) {
            if (number + 1 != count_blocks(&messages[lane])) continue;
            uint32_t words[8];
            for (unsigned i = 0; i < 8; i++)
                words[i] = state[i][lane];
            store_hash(words, out_hashes[lane]);
            finished++;
        }
    }
}

void kz_sha256(const void *bytes, size_t size, uint8_t out_hash[static KZ_SHA256_SIZE])
{
    hash_one((struct hashed_message){.bytes = bytes, .size = size}, out_hash);
}

void kz_hash_leaf(const uint8_t *record, size_t size, uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    hash_one((struct hashed_message){record, size, 1, KZ_HASH_LEAF}, out_hash);
}

void kz_hash_node(const uint8_t left[static KZ_LEAF_HASH_SIZE],
                  const uint8_t right[static KZ_LEAF_HASH_SIZE],
                  uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    uint8_t both[2 * KZ_LEAF_HASH_SIZE];
    memcpy(both, left, KZ_LEAF_HASH_SIZE);
    memcpy(both + KZ_LEAF_HASH_SIZE, right, KZ_LEAF_HASH_SIZE);
    hash_one((struct hashed_message){both, sizeof both, 1, KZ_HASH_NODE}, out_hash);
}

void kz_hash_group(enum kz_hash_prefix prefix, const struct kz_hash_input *inputs, uint32_t count,
                   uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE])
{
    struct hashed_message messages[KZ_HASH_GROUP];
    uint8_t hashes[KZ_HASH_GROUP][KZ_LEAF_HASH_SIZE];
    uint32_t done = 0;

    KZ_ASSERT(count <= KZ_HASH_GROUP);
    for (uint32_t i = 0; i < count; i++)
        messages[i] = (struct hashed_message){inputs[i].bytes, inputs[i].size, 1, (uint8_t)prefix};
    for (; done + LANES <= count; done += LANES)
        hash_lanes(messages + done, hashes + done);
    for (; done < count; done++)
        hash_one(messages[done], hashes[done]);
    for (uint32_t i = 0; i < count; i++)
        memcpy(out_hashes[i], hashes[i], KZ_LEAF_HASH_SIZE);
}
