/* SPDX-License-Identifier: Apache-2.0 */
/* Eight-lane SHA-256, written with the compiler's vector extensions and compiled for AVX-512. */
#include "log/merkle/sha256_avx512.h"

#include <string.h>

#if defined(__x86_64__)
#define WITH_VECTORS __attribute__((target("avx512vl")))
#define HAS_VECTORS  __builtin_cpu_supports("avx512vl")
#else
#define WITH_VECTORS
#define HAS_VECTORS false
#endif

#define ROTATE(x, bits) ((x) >> (bits) | (x) << (32 - (bits)))

/* A vector with one 32-bit word from each of the eight messages. */
typedef uint32_t words __attribute__((vector_size(4 * KZ_HASH_GROUP)));

static const uint32_t first_state[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                        0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
static const uint32_t constants[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

/* The SHA-256 compression function, with the variable names of FIPS 180-4, section 6.2.2. W is the
 * message block. It is overwritten, because it is reused for the last sixteen words of the message
 * schedule. */
WITH_VECTORS static void compress(words state[static 8], words w[static 16])
{
    words a = state[0], b = state[1], c = state[2], d = state[3];
    words e = state[4], f = state[5], g = state[6], h = state[7];

#pragma GCC unroll 64
    for (unsigned t = 0; t < 64; t++) {
        if (t >= 16) {
            words x = w[(t - 15) % 16], y = w[(t - 2) % 16];
            w[t % 16] += w[(t - 7) % 16] + (ROTATE(x, 7) ^ ROTATE(x, 18) ^ x >> 3) +
                         (ROTATE(y, 17) ^ ROTATE(y, 19) ^ y >> 10);
        }
        words t1 = h + (ROTATE(e, 6) ^ ROTATE(e, 11) ^ ROTATE(e, 25)) + ((e & f) ^ (~e & g)) +
                   constants[t] + w[t % 16];
        words t2 = (ROTATE(a, 2) ^ ROTATE(a, 13) ^ ROTATE(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
        h = g, g = f, f = e, e = d + t1, d = c, c = b, b = a, a = t1 + t2;
    }
    const words last[8] = {a, b, c, d, e, f, g, h};
    for (unsigned i = 0; i < 8; i++)
        state[i] += last[i];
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
        states[0][i] = (words){0} + first_state[i];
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
