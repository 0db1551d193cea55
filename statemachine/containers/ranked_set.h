/* SPDX-License-Identifier: Apache-2.0 */
/* Sets of keys in the order of (applied_at, number). A set tells the rank of a key, and the key at
 * a rank, in O(log n).
 *
 * A set is a B+ tree whose inner nodes also count the keys below each child:
 *
 *   inner nodes                  [ 3 | 3 | 2 ]           how many keys there are below each child
 *                               /      |      \
 *   leaves                [k k k]   [k k k]   [k k]      the keys
 *
 * Many sets share one pool of nodes. An empty set takes no node, a set of five keys 128 bytes. */
#ifndef KZ_CONTAINERS_RANKED_SET_H
#define KZ_CONTAINERS_RANKED_SET_H

#include "statemachine/base/allocator.h"
#include "statemachine/image/image.h"

#include <stdint.h>

struct kz_rank_key {
    int64_t applied_at; /* milliseconds since 1970 UTC */
    uint32_t number;    /* the application's number (ledger index) */
    uint32_t slot;      /* the application's slot; carried along, not compared */
};

struct kz_ranked_pool;

/* All zero is an empty set. Caller's memory; it may be moved. */
struct kz_ranked {
    uint32_t root; /* the implementation's */
    uint32_t count;
    uint32_t height; /* levels above the leaves */
};

struct kz_ranked_pool *kz_ranked_pool_create(const struct kz_allocator *allocator);
void kz_ranked_pool_destroy(struct kz_ranked_pool *pool);

/* Inserts KEY, which is not in SET. O(log n). */
void kz_ranked_insert(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key);

/* Removes KEY, which is in SET. O(log n). */
void kz_ranked_remove(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key);

/* Returns: how many keys of SET come before KEY. KEY need not be in SET. O(log n). */
uint32_t kz_ranked_rank(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        struct kz_rank_key key);

/* Reads the key at RANK < count. O(log n). */
struct kz_rank_key kz_ranked_at(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                                uint32_t rank);

/* Copies up to CAPACITY keys from RANK on into OUT. Returns: how many. O(log n + copied). */
uint32_t kz_ranked_read(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        uint32_t rank, struct kz_rank_key *out, uint32_t capacity);

/* Writes the pool to an image. The caller saves the sets themselves. O(keys). */
void kz_ranked_pool_save(const struct kz_ranked_pool *pool, struct kz_image_writer *writer);

/* Reads a saved pool into POOL, which was just created. Its nodes are used in the image's area,
 * which must outlive the pool. Returns: the reader's status; POOL may only be destroyed unless it
 * is KZ_OK. */
enum kz_status kz_ranked_pool_open(struct kz_ranked_pool *pool, struct kz_image_reader *reader);

/* Returns: bytes allocated (nodes that lie in an image do not count). */
uint64_t kz_ranked_pool_bytes(const struct kz_ranked_pool *pool);

#endif
