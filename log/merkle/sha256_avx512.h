/* SPDX-License-Identifier: Apache-2.0 */
/* SHA-256 (FIPS 180-4) of eight short messages at once, each in one lane of AVX-512's vectors.
 * OpenSSL hashes one at a time. On Xeons without instructions for SHA-256 that takes five times as
 * long, and a third of a busy node's time. */
#ifndef KZ_MERKLE_SHA256_AVX512_H
#define KZ_MERKLE_SHA256_AVX512_H

#include "log/merkle/hash.h"

#include <stdbool.h>

#define KZ_LANES_SIZE_MAX 118 /* with prefix and padding two blocks, as an application is */

/* Hashes PREFIX ‖ bytes of each of INPUTS; what it writes for a longer one is no hash. Returns:
 * false if this processor can not. */
bool kz_lanes_hash(uint8_t prefix, const struct kz_hash_input inputs[static KZ_HASH_GROUP],
                   uint8_t out_hashes[static KZ_HASH_GROUP][KZ_LEAF_HASH_SIZE]);

#endif
