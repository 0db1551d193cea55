/* SPDX-License-Identifier: Apache-2.0 */
/* Eight-lane SHA-256, written with the compiler's vector extensions and compiled for AVX-512. */
#include "log/merkle/sha256_avx512.h"

#include "log/merkle/sha256_compression.h"

#include <string.h>

#if defined(__x86_64__)
#define WITH_VECTORS __attribute__((target("avx512vl")))
#define HAS_VECTORS  __builtin_cpu_supports("avx512vl")
#else
#define WITH_VECTORS
#define HAS_VECTORS false
#endif

/* A vector with one 32-bit word from each of the eight messages. */
typedef uint32_t words __attribute__((vector_size(4 * KZ_HASH_GROUP)));

WITH_VECTORS static void compress(words state[static 8], words w[static 16])
{
    KZ_SHA256_COMPRESS(words, state, w);
}

/* Transposes a matrix of eight by eight words, and reverses the bytes of each word. This converts
 * between 32 bytes of each message and eight vectors, in either direction. */
WITH_VECTORS static void transpose(const words in[static 8], words out[static 8])
{
    words rows[4][8];

#pragma GCC unroll 8
    for (size_t i = 0; i < 8; i++)
        rows[0][i] = (KZ_ROTATE(in[i], 8) & 0xff00ff00) | (KZ_ROTATE(in[i], 24) & 0x00ff00ff);
#pragma GCC unroll 12
    for (size_t n = 0; n < 12; n++) { /* Three rounds, each of which interleaves the two halves. */
        size_t round = n / 4, i = n % 4;
        words a = rows[round][i], b = rows[round][i + 4];
        rows[round + 1][2 * i] = __builtin_shufflevector(a, b, 0, 8, 1, 9, 2, 10, 3, 11);
        rows[round + 1][2 * i + 1] = __builtin_shufflevector(a, b, 4, 12, 5, 13, 6, 14, 7, 15);
    }
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; i++)
        out[i] = rows[3][i];
}

/* Builds the padded SHA-256 message for PREFIX and INPUT (FIPS 180-4, section 5.1.1), which takes
 * one or two 64-byte blocks. Returns the index of the message's last block, 0 or 1. */
WITH_VECTORS static size_t pad(uint8_t prefix, const struct kz_hash_input *input,
                               words out_message[static 4])
{
    uint32_t size = input->size <= KZ_SHA256_AVX512_SIZE_MAX ? input->size : 0;
    size_t last = (1 + size + 8) / 64;
    uint8_t *bytes = (uint8_t *)out_message;

    out_message[0] = out_message[1] = out_message[2] = out_message[3] = (words){0};
    bytes[0] = prefix;
    memmove(bytes + 1, input->bytes, size); /* GCC inlines memcpy() as a slow `rep movs`. */
    bytes[1 + size] = 0x80;
    bytes[64 * last + 62] = (uint8_t)(8 * (1 + size) >> 8);
    bytes[64 * last + 63] = (uint8_t)(8 * (1 + size));
    return last;
}

WITH_VECTORS static void hash_lanes(uint8_t prefix, const struct kz_hash_input *inputs,
                                    uint32_t count, uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE])
{
    words messages[KZ_HASH_GROUP][4], state[8], block[16], rows[KZ_HASH_GROUP];
    size_t last[KZ_HASH_GROUP];
    size_t last_max = 0;

    for (size_t lane = 0; lane < KZ_HASH_GROUP; lane++) {
        last[lane] = pad(prefix, &inputs[lane < count ? lane : 0], messages[lane]);
        last_max |= last[lane];
    }
    for (size_t i = 0; i < 8; i++)
        state[i] = (words){0} + kz_sha256_first_state[i];
    for (size_t number = 0; number <= last_max; number++) {
        for (size_t half = 0; half < 2; half++) {
            for (size_t lane = 0; lane < KZ_HASH_GROUP; lane++)
                rows[lane] = messages[lane][2 * number + half];
            transpose(rows, block + 8 * half);
        }
        compress(state, block);
        transpose(state, rows);
        for (size_t lane = 0; lane < count; lane++)
            if (last[lane] == number) memcpy(out_hashes[lane], &rows[lane], KZ_LEAF_HASH_SIZE);
    }
}

bool kz_sha256_avx512_hash(uint8_t prefix, const struct kz_hash_input *inputs, uint32_t count,
                           uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE])
{
    if (!HAS_VECTORS) return false;
    hash_lanes(prefix, inputs, count, out_hashes);
    return true;
}
