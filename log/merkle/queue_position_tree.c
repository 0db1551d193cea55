/* SPDX-License-Identifier: Apache-2.0 */
/* Hashes the Merkle tree of the waiting applications' queue positions, and builds and verifies
 * proofs of single positions. */
#include "log/merkle/queue_position_tree.h"

#include "log/merkle/tree.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

/* In the Merkle tree of one queue, only the roots of subtrees with at least 2^7 applications are
 * cached. */
#define CHUNK_LEVEL 7
#define CHUNK_COUNT (1U << CHUNK_LEVEL)
/* The memo has the roots of runs of 2, 4 and 8 applications. */
#define MEMO_LEVEL 3
#define MEMO_BITS  15

/* Returns how many of a list's COUNT positions are in the chunk that begins at the offset FIRST. */
static uint32_t count_in_chunk(uint64_t count, uint64_t first)
{
    if (first >= count) return 0;
    return count - first < CHUNK_COUNT ? (uint32_t)(count - first) : CHUNK_COUNT;
}

static void hash_applications(const uint64_t *applications, uint32_t count,
                              uint8_t (*out_hashes)[KZ_LEAF_HASH_SIZE])
{
    for (uint32_t first = 0; first < count; first += KZ_HASH_GROUP) {
        uint8_t leaves[KZ_HASH_GROUP][8];
        struct kz_hash_input inputs[KZ_HASH_GROUP];
        uint32_t i = 0;
        for (; i < KZ_HASH_GROUP && first + i < count; i++) {
            kz_put_u64(leaves[i], applications[first + i]);
            inputs[i] = (struct kz_hash_input){leaves[i], sizeof leaves[i]};
        }
        kz_hash_group(KZ_HASH_LEAF, inputs, i, out_hashes + first);
    }
}

/* Computes the Merkle root of COUNT application IDs, which are a whole queue or a part of one. */
static void hash_list(const uint64_t *applications, uint64_t count,
                      uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    struct kz_tree tree = {0};
    for (uint64_t first = 0; first < count; first += CHUNK_COUNT) {
        uint8_t hashes[CHUNK_COUNT][KZ_LEAF_HASH_SIZE];
        uint32_t taken = count_in_chunk(count, first);
        hash_applications(applications + first, taken, hashes);
        kz_tree_add_all(&tree, hashes, taken);
    }
    kz_tree_root(&tree, out_root);
}

/* Encodes and hashes the leaf that represents QUEUE in the tree of all queues. ROOT is the Merkle
 * root of the queue's application IDs. */
static void hash_queue(const struct kz_positions_queue *queue,
                       const uint8_t root[static KZ_LEAF_HASH_SIZE],
                       uint8_t out_leaf[static KZ_POSITIONS_LEAF_SIZE],
                       uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    KZ_ASSERT(queue->count > 0);
    kz_put_u32(out_leaf, queue->territory);
    kz_put_u16(out_leaf + 4, queue->birth_year);
    out_leaf[6] = queue->kind;
    out_leaf[7] = 0;
    kz_put_u64(out_leaf + 8, queue->count);
    memcpy(out_leaf + 16, root, KZ_LEAF_HASH_SIZE);
    kz_hash_leaf(out_leaf, KZ_POSITIONS_LEAF_SIZE, out_hash);
}

void kz_positions_root(const struct kz_positions_queue *queues, uint32_t count,
                       uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    struct kz_tree tree = {0};

    for (uint32_t i = 0; i < count; i++) {
        uint8_t hash[KZ_LEAF_HASH_SIZE];
        uint8_t leaf[KZ_POSITIONS_LEAF_SIZE];
        hash_list(queues[i].applications, queues[i].count, hash);
        hash_queue(&queues[i], hash, leaf, hash);
        kz_tree_add(&tree, hash);
    }
    kz_tree_root(&tree, out_root);
}

/* ---- Successive versions of a queue ---- */

/* No application has the number 0, so a zeroed slot matches no run. */
struct memo_slot {
    uint8_t root[KZ_LEAF_HASH_SIZE];
    uint64_t run[1 << MEMO_LEVEL];
};

struct kz_positions_memo {
    struct memo_slot slots[MEMO_LEVEL][1 << MEMO_BITS];
};

struct kz_positions_memo *kz_positions_memo_create(void)
{
    return kz_alloc_zeroed(sizeof(struct kz_positions_memo));
}

static struct memo_slot *find_slot(struct kz_positions_memo *memo, unsigned level,
                                   const uint64_t *run)
{
    uint64_t ends = run[0] + (run[(1U << level) - 1] << 21);
    return &memo->slots[level - 1][ends * UINT64_C(0x9e3779b97f4a7c15) >> (64 - MEMO_BITS)];
}

/* Computes the roots of COUNT consecutive RUNS of 2^LEVEL applications. The halves of the runs that
 * MEMO lacks are collected for one recursive call, because hashing in groups is faster. */
static void hash_runs(struct kz_positions_memo *memo, unsigned level, const uint64_t *runs,
                      uint32_t count, uint8_t (*out_roots)[KZ_LEAF_HASH_SIZE])
{
    uint64_t missing[CHUNK_COUNT];
    uint32_t offsets[CHUNK_COUNT / 2];
    uint8_t roots[CHUNK_COUNT][KZ_LEAF_HASH_SIZE];
    uint32_t missing_count = 0;
    size_t size = sizeof *runs << level;

    for (uint32_t i = 0; i < count; i++) {
        const uint64_t *run = runs + (i << level);
        const struct memo_slot *slot = find_slot(memo, level, run);
        if (memcmp(slot->run, run, size) == 0) {
            memcpy(out_roots[i], slot->root, KZ_LEAF_HASH_SIZE);
        } else {
            memcpy(missing + (missing_count << level), run, size);
            offsets[missing_count++] = i;
        }
    }
    if (level == 1)
        hash_applications(missing, 2 * missing_count, roots);
    else
        hash_runs(memo, level - 1, missing, 2 * missing_count, roots);
    kz_tree_join_pairs(roots, missing_count);
    for (uint32_t i = 0; i < missing_count; i++) {
        struct memo_slot *slot = find_slot(memo, level, missing + (i << level));
        memcpy(slot->run, missing + (i << level), size);
        memcpy(slot->root, roots[i], KZ_LEAF_HASH_SIZE);
        memcpy(out_roots[offsets[i]], roots[i], KZ_LEAF_HASH_SIZE);
    }
}

/* Computes what hash_list() gives for one chunk. */
static void hash_chunk(struct kz_positions_memo *memo, const uint64_t *chunk, uint32_t count,
                       uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    struct kz_tree tree = {0};
    uint8_t roots[CHUNK_COUNT >> MEMO_LEVEL][KZ_LEAF_HASH_SIZE];
    uint32_t runs = count >> MEMO_LEVEL;
    uint32_t rest = count - (runs << MEMO_LEVEL);

    hash_runs(memo, MEMO_LEVEL, chunk, runs, roots);
    if (rest > 0) hash_list(chunk + count - rest, rest, roots[runs++]);
    kz_tree_add_all(&tree, roots, runs);
    kz_tree_root(&tree, out_root);
}

uint64_t kz_positions_cache_update(struct kz_positions_cache *cache, struct kz_positions_memo *memo,
                                   const struct kz_positions_queue *queue)
{
    size_t chunks = (size_t)(queue->count + CHUNK_COUNT - 1) / CHUNK_COUNT;
    struct kz_tree tree = {0};
    uint8_t leaf[KZ_POSITIONS_LEAF_SIZE];
    uint64_t hashed_count = 0;

    cache->chunk_roots = kz_alloc_resize(cache->chunk_roots, chunks * KZ_LEAF_HASH_SIZE);
    cache->applications =
        kz_alloc_resize(cache->applications, (size_t)queue->count * sizeof *cache->applications);
    for (size_t i = 0, first = 0; i < chunks; i++, first += CHUNK_COUNT) {
        const uint64_t *chunk = queue->applications + first;
        uint32_t count = count_in_chunk(queue->count, first);
        if (count != count_in_chunk(cache->count, first) ||
            memcmp(cache->applications + first, chunk, count * sizeof *chunk) != 0) {
            memcpy(cache->applications + first, chunk, count * sizeof *chunk);
            if (memo == NULL)
                hash_list(chunk, count, cache->chunk_roots[i]);
            else
                hash_chunk(memo, chunk, count, cache->chunk_roots[i]);
            hashed_count += count;
        }
        kz_tree_add(&tree, cache->chunk_roots[i]);
    }
    cache->count = queue->count;
    kz_tree_root(&tree, cache->hash);
    hash_queue(queue, cache->hash, leaf, cache->hash);
    return hashed_count;
}

void kz_positions_cache_finish(struct kz_positions_cache *cache)
{
    free(cache->applications);
    free(cache->chunk_roots);
    *cache = (struct kz_positions_cache){0};
}

/* ---- Building proofs ---- */

struct leaf_list {
    const struct kz_positions_queue *queue;
    struct kz_cached_tree chunks;
    uint8_t leaf[KZ_POSITIONS_LEAF_SIZE];
};

struct kz_position_tree {
    struct kz_cached_tree queues;
    uint32_t count;
    struct leaf_list lists[] __attribute__((counted_by(count)));
};

static enum kz_status read_list(void *data, unsigned level, uint64_t number,
                                uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    const struct leaf_list *list = data;

    if (level >= CHUNK_LEVEL)
        memcpy(out_hash, kz_cached_tree_at(&list->chunks, level - CHUNK_LEVEL, number),
               KZ_LEAF_HASH_SIZE);
    else
        hash_list(list->queue->applications + (number << level), UINT64_C(1) << level, out_hash);
    return KZ_OK;
}

static enum kz_status read_queues(void *data, unsigned level, uint64_t number,
                                  uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    memcpy(out_hash, kz_cached_tree_at(data, level, number), KZ_LEAF_HASH_SIZE);
    return KZ_OK;
}

static void cache_list(struct kz_position_tree *position_tree, struct leaf_list *list)
{
    const struct kz_positions_queue *queue = list->queue;
    const struct kz_subtrees subtrees = {read_list, list};
    uint8_t hash[KZ_LEAF_HASH_SIZE];

    for (uint64_t i = 0; i < queue->count >> CHUNK_LEVEL; i++) {
        hash_list(queue->applications + (i << CHUNK_LEVEL), CHUNK_COUNT, hash);
        kz_cached_tree_add(&list->chunks, hash);
    }
    enum kz_status status = kz_proof_root(&subtrees, queue->count, hash);
    KZ_ASSERT(status == KZ_OK);
    hash_queue(queue, hash, list->leaf, hash);
    kz_cached_tree_add(&position_tree->queues, hash);
}

struct kz_position_tree *kz_position_tree_create(const struct kz_positions_queue *queues,
                                                 uint32_t count)
{
    struct kz_position_tree *position_tree =
        kz_alloc_zeroed(sizeof *position_tree + count * sizeof position_tree->lists[0]);

    position_tree->count = count;
    for (uint32_t i = 0; i < count; i++) {
        position_tree->lists[i].queue = &queues[i];
        cache_list(position_tree, &position_tree->lists[i]);
    }
    return position_tree;
}

void kz_position_tree_destroy(struct kz_position_tree *position_tree)
{
    if (position_tree == NULL) return;
    for (uint32_t i = 0; i < position_tree->count; i++)
        kz_cached_tree_finish(&position_tree->lists[i].chunks);
    kz_cached_tree_finish(&position_tree->queues);
    free(position_tree);
}

void kz_position_tree_root(struct kz_position_tree *position_tree,
                           uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    const struct kz_subtrees subtrees = {read_queues, &position_tree->queues};
    enum kz_status status = kz_proof_root(&subtrees, position_tree->count, out_root);
    KZ_ASSERT(status == KZ_OK);
}

void kz_position_tree_prove(struct kz_position_tree *position_tree, uint32_t number,
                            uint64_t position, struct kz_position_proof *out_proof)
{
    KZ_ASSERT(number < position_tree->count);
    struct leaf_list *list = &position_tree->lists[number];
    const struct kz_subtrees of_list = {read_list, list};
    const struct kz_subtrees of_queues = {read_queues, &position_tree->queues};

    KZ_ASSERT(position > 0 && position <= list->queue->count);
    out_proof->application = list->queue->applications[position - 1];
    out_proof->position = position;
    out_proof->queue = number;
    memcpy(out_proof->leaf, list->leaf, sizeof list->leaf);
    enum kz_status status =
        kz_proof_include(&of_list, position - 1, list->queue->count, &out_proof->in_list);
    KZ_ASSERT(status == KZ_OK);
    status = kz_proof_include(&of_queues, number, position_tree->count, &out_proof->in_queues);
    KZ_ASSERT(status == KZ_OK);
}

/* ---- Verifying proofs ---- */

bool kz_position_proof_queue(const struct kz_position_proof *proof,
                             struct kz_positions_queue *out_queue)
{
    const uint8_t *leaf = proof->leaf;

    if (leaf[7] != 0) return false;
    *out_queue = (struct kz_positions_queue){kz_get_u32(leaf), kz_get_u16(leaf + 4), leaf[6],
                                             kz_get_u64(leaf + 8), NULL};
    return true;
}

bool kz_position_proof_is_valid(const struct kz_position_proof *proof, uint64_t count,
                                const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    struct kz_positions_queue queue;
    uint8_t hash[KZ_LEAF_HASH_SIZE];

    if (!kz_position_proof_queue(proof, &queue) || proof->position == 0) return false;
    hash_applications(&proof->application, 1, &hash);
    if (!kz_proof_includes(&proof->in_list, proof->position - 1, queue.count, hash,
                           proof->leaf + 16))
        return false;
    kz_hash_leaf(proof->leaf, sizeof proof->leaf, hash);
    return kz_proof_includes(&proof->in_queues, proof->queue, count, hash, root);
}
