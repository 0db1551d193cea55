/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and verifies inclusion and consistency proofs without recursion, and implements the tree
 * of cached subtree roots. */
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

/* Appends to PROOF the path from a complete subtree up to the root of the tree of SIZE leaves. The
 * subtree has WIDTH leaves, and LEAF is one of them. Each level contributes the sibling of the
 * subtree's ancestor. The last node of a level may have no sibling. */
static enum kz_status append_path(const struct kz_subtrees *subtrees, uint64_t leaf, uint64_t width,
                                  uint64_t size, struct kz_proof *proof)
{
    for (; width < size; width *= 2) {
        uint64_t first = ((leaf / width) ^ 1) * width; /* The sibling's first leaf. */
        if (first >= size) continue;
        uint64_t count = size - first < width ? size - first : width;
        enum kz_status status = hash_range(subtrees, first, count, proof->hashes[proof->count++]);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

/* Computes PATH(m, D_n) of RFC 9162, section 2.1.3.1. */
enum kz_status kz_proof_include(const struct kz_subtrees *subtrees, uint64_t leaf, uint64_t size,
                                struct kz_proof *out_proof)
{
    struct kz_proof proof = {.count = 0};

    KZ_ASSERT(leaf < size && size < SIZE_MAX_TREE);
    enum kz_status status = append_path(subtrees, leaf, 1, size, &proof);
    if (status == KZ_OK) *out_proof = proof;
    return status;
}

/* Returns the number of leaves in the last complete subtree of a tree of SIZE > 0 leaves. */
static uint64_t last_subtree_width(uint64_t size)
{
    return size & ~(size - 1);
}

/* Computes PROOF(m, D_n) of RFC 9162, section 2.1.4.1. It consists of the old tree's last complete
 * subtree, and that subtree's path in the new tree. If the subtree is the whole old tree, the
 * verifier already has its root, and the proof omits it. */
enum kz_status kz_proof_consistency(const struct kz_subtrees *subtrees, uint64_t old_size,
                                    uint64_t size, struct kz_proof *out_proof)
{
    struct kz_proof proof = {.count = 0};
    enum kz_status status = KZ_OK;

    KZ_ASSERT(old_size <= size && size < SIZE_MAX_TREE);
    if (old_size > 0 && old_size < size) {
        uint64_t width = last_subtree_width(old_size);
        if (width < old_size)
            status = hash_range(subtrees, old_size - width, width, proof.hashes[proof.count++]);
        if (status == KZ_OK) status = append_path(subtrees, old_size - 1, width, size, &proof);
    }
    if (status == KZ_OK) *out_proof = proof;
    return status;
}

/* ---- Verifying proofs ---- */

/* The state of a verifier on its way from a node up to the root. */
struct ascent {
    uint64_t node; /* The index of the current node in its level. */
    uint64_t last; /* The index of that level's last node. */
    unsigned used; /* The number of the proof's hashes that were consumed. */
    uint8_t root[KZ_LEAF_HASH_SIZE];
    /* If not NULL, this hash is combined with the left siblings only. It ends as the root of the
     * tree whose last leaf is the last leaf of the first node. */
    uint8_t *prefix_root;
};

/* Recomputes the root along the same path as append_path(). Returns true if that consumes exactly
 * the rest of PROOF, and the result is ROOT. */
static bool ascends_to(struct ascent *ascent, const struct kz_proof *proof, const uint8_t *root)
{
    for (; ascent->last > 0; ascent->node /= 2, ascent->last /= 2) {
        if ((ascent->node ^ 1) > ascent->last) continue;
        if (ascent->used == proof->count) return false;
        const uint8_t *sibling = proof->hashes[ascent->used++];
        if (ascent->node % 2 == 0) {
            kz_hash_node(ascent->root, sibling, ascent->root);
            continue;
        }
        kz_hash_node(sibling, ascent->root, ascent->root);
        if (ascent->prefix_root != NULL)
            kz_hash_node(sibling, ascent->prefix_root, ascent->prefix_root);
    }
    return ascent->used == proof->count && memcmp(ascent->root, root, KZ_LEAF_HASH_SIZE) == 0;
}

bool kz_proof_includes(const struct kz_proof *proof, uint64_t leaf, uint64_t size,
                       const uint8_t hash[static KZ_LEAF_HASH_SIZE],
                       const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    if (leaf >= size) return false;
    struct ascent ascent = {.node = leaf, .last = size - 1};
    memcpy(ascent.root, hash, sizeof ascent.root);
    return ascends_to(&ascent, proof, root);
}

bool kz_proof_is_consistent(const struct kz_proof *proof, uint64_t old_size,
                            const uint8_t old_root[static KZ_LEAF_HASH_SIZE], uint64_t size,
                            const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    uint8_t prefix_root[KZ_LEAF_HASH_SIZE];

    if (old_size == 0 || old_size > size) return false;
    if (old_size == size)
        return proof->count == 0 && memcmp(old_root, root, sizeof prefix_root) == 0;
    if (proof->count == 0) return false;

    uint64_t width = last_subtree_width(old_size);
    struct ascent ascent = {
        .node = (old_size - 1) / width, .last = (size - 1) / width, .prefix_root = prefix_root};
    const uint8_t *subtree = width == old_size ? old_root : proof->hashes[ascent.used++];
    memcpy(ascent.root, subtree, sizeof ascent.root);
    memcpy(prefix_root, subtree, sizeof prefix_root);
    return ascends_to(&ascent, proof, root) &&
           memcmp(prefix_root, old_root, sizeof prefix_root) == 0;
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
