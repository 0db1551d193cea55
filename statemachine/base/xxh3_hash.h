/* SPDX-License-Identifier: Apache-2.0 */
/* Non-cryptographic hash functions (XXH3) for checksums, fingerprints and hash tables. They detect
 * accidental corruption but not tampering, which requires SHA-256. */
#ifndef KZ_BASE_XXH3_HASH_H
#define KZ_BASE_XXH3_HASH_H

#include <stddef.h>
#include <stdint.h>

struct kz_hash128 {
    uint64_t low;
    uint64_t high;
};

/* Returns the XXH3-64 hash of SIZE bytes. */
uint64_t kz_checksum(const void *bytes, size_t size);

/* Returns the seeded XXH3-64 hash of SIZE bytes. Hash tables use it for their keys. */
uint64_t kz_hash64(const void *bytes, size_t size, uint64_t seed);

/* Returns the XXH3-128 hash of SIZE bytes. The state digest, which nodes compare to detect
 * diverging states, is built from these hashes. */
struct kz_hash128 kz_hash128(const void *bytes, size_t size);

/* Returns the seeded XXH3-128 hash of SIZE bytes. The state machine uses it to check whether a
 * retried command has the same content as the original. */
struct kz_hash128 kz_hash128_seeded(const void *bytes, size_t size, uint64_t seed);

#endif
