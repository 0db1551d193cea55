/* SPDX-License-Identifier: Apache-2.0 */
/* SHA-256 (FIPS 180-4) of eight short messages at once, each in one lane of an AVX-512 vector. The
 * alternative, OpenSSL, hashes one message at a time. On Xeon processors without SHA instructions,
 * OpenSSL takes five times as long as this code, which amounts to a third of a busy node's time. */
#ifndef KZ_MERKLE_SHA256_AVX512_H
#define KZ_MERKLE_SHA256_AVX512_H

#include "log/merkle/hash.h"

/* The largest input, in bytes, that fits into two SHA-256 blocks together with its one-byte prefix
 * and the padding. The ledger record of an `application` entry is within this limit. */
#define KZ_SHA256_AVX512_SIZE_MAX 118

/* Hashes PREFIX followed by the bytes of each of COUNT INPUTS, from 1 to KZ_HASH_GROUP. The output
 * for an input longer than KZ_SHA256_AVX512_SIZE_MAX is meaningless. Returns false if the processor
 * does not support AVX-512. */
bool kz_sha256_avx512_hash(uint8_t prefix, const struct kz_hash_input *inputs, uint32_t count,
                           uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE]);

#endif
