/* SPDX-License-Identifier: Apache-2.0 */
/* Thin wrappers around OpenSSL's SHA-256 and its constant-time comparison. */
#include "log/merkle/sha256.h"

#include "statemachine/base/assert.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

void kz_sha256(const void *bytes, size_t size, uint8_t out_hash[static KZ_SHA256_SIZE])
{
    int done = EVP_Digest(bytes, size, out_hash, NULL, EVP_sha256(), NULL);
    KZ_ASSERT(done == 1);
}

bool kz_sha256_is_equal(const uint8_t hash[static KZ_SHA256_SIZE], const uint8_t *expected,
                        size_t size)
{
    KZ_ASSERT(size <= KZ_SHA256_SIZE);
    return CRYPTO_memcmp(hash, expected, size) == 0;
}
