/* SPDX-License-Identifier: Apache-2.0 */
/* Thin wrappers around OpenSSL's SHA-256 and its constant-time comparison. The deprecated
 * functions are used for the reasons in hash.c. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "log/merkle/sha256.h"

#include "statemachine/base/assert.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>

void kz_sha256(const void *bytes, size_t size, uint8_t out_hash[static KZ_SHA256_SIZE])
{
    SHA256_CTX state;
    (void)SHA256_Init(&state);
    (void)SHA256_Update(&state, bytes, size);
    (void)SHA256_Final(out_hash, &state);
}

bool kz_sha256_is_equal(const uint8_t hash[static KZ_SHA256_SIZE], const uint8_t *expected,
                        size_t size)
{
    KZ_ASSERT(size <= KZ_SHA256_SIZE);
    return CRYPTO_memcmp(hash, expected, size) == 0;
}
