/* SPDX-License-Identifier: Apache-2.0 */
/* Merkle leaf and node hashes, computed with OpenSSL.
 *
 * OpenSSL 3 deprecates SHA256_Init() and the related functions in favour of the EVP interface. They
 * are used anyway, because for records of a few hundred bytes EVP takes a third longer, and it can
 * run out of memory.
 */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "log/merkle/hash.h"

#include <openssl/sha.h>
#include <string.h>

static_assert(KZ_LEAF_HASH_SIZE == SHA256_DIGEST_LENGTH, "the size of a SHA-256");

static void hash_one(uint8_t prefix, const uint8_t *bytes, size_t size, uint8_t *out_hash)
{
    SHA256_CTX state;
    (void)SHA256_Init(&state);
    (void)SHA256_Update(&state, &prefix, 1);
    (void)SHA256_Update(&state, bytes, size);
    (void)SHA256_Final(out_hash, &state);
}

void kz_hash_leaf(const uint8_t *record, size_t size, uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    hash_one(KZ_HASH_LEAF, record, size, out_hash);
}

void kz_hash_node(const uint8_t left[static KZ_LEAF_HASH_SIZE],
                  const uint8_t right[static KZ_LEAF_HASH_SIZE],
                  uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    uint8_t both[2][KZ_LEAF_HASH_SIZE];
    memcpy(both[0], left, KZ_LEAF_HASH_SIZE);
    memcpy(both[1], right, KZ_LEAF_HASH_SIZE);
    hash_one(KZ_HASH_NODE, (const uint8_t *)both, sizeof both, out_hash);
}

void kz_hash_group(enum kz_hash_prefix prefix, const struct kz_hash_input *inputs, uint32_t count,
                   uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE])
{
    uint8_t hashes[KZ_HASH_GROUP][KZ_LEAF_HASH_SIZE];
    for (uint32_t i = 0; i < count; i++)
        hash_one((uint8_t)prefix, inputs[i].bytes, inputs[i].size, hashes[i]);
    memcpy(out_hashes, hashes, count * sizeof hashes[0]);
}
