/* SPDX-License-Identifier: Apache-2.0 */
/* The compression function of SHA-256, with the variable names of FIPS 180-4, for the code that
 * hashes several messages at once in the lanes of a vector. */
#ifndef KZ_PAGE_SHA256_COMPRESSION_H
#define KZ_PAGE_SHA256_COMPRESSION_H

#include <stdint.h>

static const uint32_t kz_sha256_first_state[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                                  0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
static const uint32_t kz_sha256_constants[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

#define KZ_ROTATE(x, bits) ((x) >> (bits) | (x) << (32 - (bits)))

/* The compression function (section 6.2.2) for a type WORD with one or more lanes. It overwrites
 * the block W with the message schedule. */
#define KZ_SHA256_COMPRESS(word, state, w)                                                       \
    word a = (state)[0], b = (state)[1], c = (state)[2], d = (state)[3];                         \
    word e = (state)[4], f = (state)[5], g = (state)[6], h = (state)[7];                         \
    _Pragma("GCC unroll 64") for (unsigned t = 0; t < 64; t++)                                   \
    {                                                                                            \
        if (t >= 16) {                                                                           \
            word x = (w)[(t - 15) % 16], y = (w)[(t - 2) % 16];                                  \
            (w)[t % 16] += (w)[(t - 7) % 16] + (KZ_ROTATE(x, 7) ^ KZ_ROTATE(x, 18) ^ x >> 3) +   \
                           (KZ_ROTATE(y, 17) ^ KZ_ROTATE(y, 19) ^ y >> 10);                      \
        }                                                                                        \
        word t1 = h + (KZ_ROTATE(e, 6) ^ KZ_ROTATE(e, 11) ^ KZ_ROTATE(e, 25)) +                  \
                  (g ^ (e & (f ^ g))) + kz_sha256_constants[t] + (w)[t % 16];                    \
        word t2 =                                                                                \
            (KZ_ROTATE(a, 2) ^ KZ_ROTATE(a, 13) ^ KZ_ROTATE(a, 22)) + (b ^ ((a ^ b) & (b ^ c))); \
        h = g, g = f, f = e, e = d + t1, d = c, c = b, b = a, a = t1 + t2;                       \
    }                                                                                            \
    (state)[0] += a, (state)[1] += b, (state)[2] += c, (state)[3] += d;                          \
    (state)[4] += e, (state)[5] += f, (state)[6] += g, (state)[7] += h

#endif
