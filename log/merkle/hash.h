/* SPDX-License-Identifier: Apache-2.0 */
/* The hash functions of the Merkle tree (RFC 6962, section 2.1). A leaf's hash is SHA-256(0x00 ‖
 * record), and an inner node's hash is SHA-256(0x01 ‖ left ‖ right). */
#ifndef KZ_MERKLE_HASH_H
#define KZ_MERKLE_HASH_H

#include <stddef.h>
#include <stdint.h>

#define KZ_LEAF_HASH_SIZE 32
#define KZ_HASH_GROUP     8

enum kz_hash_prefix { KZ_HASH_LEAF, KZ_HASH_NODE };

/* The bytes to hash, without the one-byte prefix that distinguishes a leaf from an inner node. They
 * are a leaf's record, or the hashes of an inner node's two children. */
struct kz_hash_input {
    const uint8_t *bytes;
    uint32_t size;
};

void kz_hash_leaf(const uint8_t *record, size_t size, uint8_t out_hash[static KZ_LEAF_HASH_SIZE]);

/* Computes the hash of the parent of LEFT and RIGHT. OUT_HASH may be the same buffer as either. */
void kz_hash_node(const uint8_t left[static KZ_LEAF_HASH_SIZE],
                  const uint8_t right[static KZ_LEAF_HASH_SIZE],
                  uint8_t out_hash[static KZ_LEAF_HASH_SIZE]);

/* Hashes COUNT ≤ KZ_HASH_GROUP leaves or inner nodes of a Merkle tree. The audit page hashes them
 * in the lanes of a vector, which is faster than one by one. OUT_HASHES may overlap the inputs. */
void kz_hash_group(enum kz_hash_prefix prefix, const struct kz_hash_input *inputs, uint32_t count,
                   uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE]);

#endif
