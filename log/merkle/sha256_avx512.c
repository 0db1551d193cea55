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

/* Builds the padded SHA-256 message for PREFIX and INPUT (FIPS 180-4, section 5.1.1), which takes
 * one or two 64-byte blocks. Its words are stored in element LANE of the vectors in BLOCKS. Returns
 * the index of the message's last block, 0 or 1. */
static unsigned pad(uint8_t prefix, const struct kz_hash_input *input, unsigned lane,
                    words blocks[static 32])
{
    uint32_t size = input->size <= KZ_SHA256_AVX512_SIZE_MAX ? input->size : 0;
    unsigned last = (1 + size + 8) / 64;
    uint32_t message[32] = {prefix};

    memcpy((uint8_t *)message + 1, input->bytes, size);
    ((uint8_t *)message)[1 + size] = 0x80;
#pragma GCC unroll 32
    for (unsigned i = 0; i < 32; i++)
        blocks[i][lane] = __builtin_bswap32(message[i]);
    blocks[16 * last + 15][lane] = 8 * (1 + size);
    return last;
}

bool kz_sha256_avx512_hash(uint8_t prefix, const struct kz_hash_input inputs[static KZ_HASH_GROUP],
                           uint8_t out_hashes[static KZ_HASH_GROUP][KZ_LEAF_HASH_SIZE])
{
    words blocks[32], states[2][8];
    unsigned last[KZ_HASH_GROUP];
    if (!HAS_VECTORS) return false;

    for (unsigned lane = 0; lane < KZ_HASH_GROUP; lane++)
        last[lane] = pad(prefix, &inputs[lane], lane, blocks);
    for (unsigned i = 0; i < 8; i++)
        states[0][i] = (words){0} + kz_sha256_first_state[i];
    compress(states[0], blocks);
    memcpy(states[1], states[0], sizeof states[0]);
    compress(states[1], blocks + 16);

    for (unsigned lane = 0; lane < KZ_HASH_GROUP; lane++) {
        for (size_t i = 0; i < 8; i++) {
            uint32_t word = __builtin_bswap32(states[last[lane]][i][lane]);
            memcpy(out_hashes[lane] + 4 * i, &word, sizeof word);
        }
    }
    return true;
}
