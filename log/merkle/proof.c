/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and verifies RFC 6962 inclusion proofs without recursion, and implements the tree of
 * cached subtree roots. */
#include "log/merkle/proof.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

#define SIZE_MAX_TREE (UINT64_C(1) << 63)

/* ---- Building proofs ---- */

/* Computes the root of the SIZE leaves from FIRST on. They must be exactly the leaves under one
 * node of the Merkle tree. Such a range splits into complete subtrees of decreasing size, one for
 * each bit that is set in SIZE. For example, 13 leaves split into subtrees of 8, 4 and 1. */
static enum kz_status hash_range(const struct kz_subtrees *subtrees, uint64_t first, uint64_t size,
                                 uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    uint64_t end = first + size;

    for (unsigned level = 0; level < 63; level++) {
        uint8_t node[KZ_LEAF_HASH_SIZE];

        if ((size >> level & 1) == 0) continue;
        end -= UINT64_C(1) << level;
        enum kz_status status = subtrees->read(subtrees->data, level, end >> level, node);
        if (status != KZ_OK) return status;
        if ((size & ((UINT64_C(1) << level) - 1)) == 0)
            memcpy(out_hash, node, sizeof node);
        else
            kz_hash_node(node, out_hash, out_hash);
    }
    KZ_ASSERT(end == first);
    return KZ_OK;
}

enum kz_status kz_proof_root(const struct kz_subtrees *subtrees, uint64_t size,
                             uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    uint8_t root[KZ_LEAF_HASH_SIZE];

    KZ_ASSERT(size > 0 && size < SIZE_MAX_TREE);
    enum kz_status status = hash_range(subtrees, 0, size, root);
    if (status == KZ_OK) memcpy(out_root, root, sizeof root);
    return status;
}

/* Computes PATH(m, D[n]) of RFC 6962, section 2.1.1, from the leaf up to the root. Each level
 * contributes the sibling of the leaf's ancestor. The last node of a level may have no sibling. */
enum kz_status kz_proof_include(const struct kz_subtrees *subtrees, uint64_t leaf, uint64_t size,
                                struct kz_proof *out_proof)
{
    struct kz_proof proof = {.count = 0};

    KZ_ASSERT(leaf < size && size < SIZE_MAX_TREE);
    for (uint64_t width = 1; width < size; width *= 2) {
        uint64_t first = ((leaf / width) ^ 1) * width; /* The sibling's first leaf. */
        if (first >= size) continue;
        uint64_t count = size - first < width ? size - first : width;
        enum kz_status status = hash_range(subtrees, first, count, proof.hashes[proof.count++]);
        if (status != KZ_OK) return status;
    }
    *out_proof = proof;
    return KZ_OK;
}

/* ---- Verifying proofs ---- */

/* Recomputes the root from the leaf upwards, along the same path as kz_proof_include(). On each
 * level, NODE is the index of the leaf's ancestor, and LAST is the index of the level's last
 * node. */
bool kz_proof_includes(const struct kz_proof *proof, uint64_t leaf, uint64_t size,
                       const uint8_t hash[static KZ_LEAF_HASH_SIZE],
                       const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    uint8_t found[KZ_LEAF_HASH_SIZE];
    unsigned used = 0;

    if (leaf >= size) return false;
    memcpy(found, hash, sizeof found);
    for (uint64_t node = leaf, last = size - 1; last > 0; node /= 2, last /= 2) {
        if ((node ^ 1) > last) continue;
        if (used == proof->count) return false;
        if (node % 2 == 1)
            kz_hash_node(proof->hashes[used++], found, found);
        else
            kz_hash_node(found, proof->hashes[used++], found);
    }
    return used == proof->count && memcmp(found, root, sizeof found) == 0;
}

/* ---- The tree of cached subtree roots ---- */

static uint8_t *slot_of(const struct kz_cached_tree *tree, unsigned level, uint64_t number)
{
    return tree->hashes[((2 * number + 1) << level) - 1];
}

void kz_cached_tree_finish(struct kz_cached_tree *tree)
{
    free(tree->hashes);
    *tree = (struct kz_cached_tree){0};
}

void kz_cached_tree_add(struct kz_cached_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE])
{
    uint64_t number = tree->size;

    if ((number & (number - 1)) == 0) /* The array is full, so double it. */
        tree->hashes = kz_alloc_resize(tree->hashes, (4 * number + 1) * sizeof *tree->hashes);
    memcpy(slot_of(tree, 0, number), leaf, KZ_LEAF_HASH_SIZE);
    for (unsigned level = 0; (number & 1) != 0; level++, number /= 2)
        kz_hash_node(slot_of(tree, level, number - 1), slot_of(tree, level, number),
                     slot_of(tree, level + 1, number / 2));
    tree->size++;
}

const uint8_t *kz_cached_tree_at(const struct kz_cached_tree *tree, unsigned level, uint64_t number)
{
    KZ_ASSERT(number < tree->size >> level);
    return slot_of(tree, level, number);
}
