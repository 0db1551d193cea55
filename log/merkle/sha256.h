/* SPDX-License-Identifier: Apache-2.0 */
/* One-shot SHA-256 of a buffer, and constant-time comparison of hashes. */
#ifndef KZ_MERKLE_SHA256_H
#define KZ_MERKLE_SHA256_H

#include <stddef.h>
#include <stdint.h>

#define KZ_SHA256_SIZE 32

void kz_sha256(const void *bytes, size_t size, uint8_t out_hash[static KZ_SHA256_SIZE]);

/* Returns true if the first SIZE bytes of HASH equal those at EXPECTED. The time taken does not
 * depend on the bytes. */
bool kz_sha256_is_equal(const uint8_t hash[static KZ_SHA256_SIZE], const uint8_t *expected,
                        size_t size);

#endif
