/* SPDX-License-Identifier: Apache-2.0 */
/* Ranked sets (order-statistic trees) of keys that are sorted by (applied_at, number). A set finds
 * the rank of a key, or the key at a rank, in O(log n) time. Ranks count from 0.
 *
 * A set is a B+ tree whose inner nodes also count the keys in each child's subtree:
 *
 *   inner node                   [ 3 | 3 | 2 ]           the number of keys in each subtree
 *                               /      |      \
 *   leaves                [k k k]   [k k k]   [k k]      the keys
 *
 * Many sets share one pool of nodes. An empty set uses no node, and a set of five keys uses 128
 * bytes.
 *
 * The key's members are named after their main use, the order of applications in a queue. Other
 * sets store other sort keys in them.
 */
#ifndef KZ_CONTAINERS_RANKED_SET_H
#define KZ_CONTAINERS_RANKED_SET_H

#include "statemachine/base/allocator.h"
#include "statemachine/image/image.h"

#include <stdint.h>

struct kz_rank_key {
    /* The primary sort key. In a queue, the application's time in milliseconds since 1970 UTC. */
    int64_t applied_at;
    /* The secondary sort key. In a queue, the application's number (its ledger index). */
    uint32_t number;
    /* The slot (table index) of the record that this key belongs to. It is stored with the key but
     * never compared. */
    uint32_t slot;
};

struct kz_ranked_pool;

/* A ranked set. The caller owns this struct and may move it. All zeros is an empty set. */
struct kz_ranked {
    uint32_t root; /* The id of the root node. It is private to the implementation. */
    uint32_t count;
    uint32_t height; /* The number of tree levels above the leaves. */
};

struct kz_ranked_pool *kz_ranked_pool_create(const struct kz_allocator *allocator);
void kz_ranked_pool_destroy(struct kz_ranked_pool *pool);

/* Inserts KEY, which must not be in SET already. Takes O(log n) time. */
void kz_ranked_insert(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key);

/* Removes KEY, which must be in SET. Takes O(log n) time. */
void kz_ranked_remove(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key);

/* Returns the number of keys in SET that are less than KEY. KEY does not have to be in SET. Takes
 * O(log n) time. */
uint32_t kz_ranked_rank(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        struct kz_rank_key key);

/* Returns true if SET has KEY with the same slot, and the counts on the path to it add up. It does
 * not follow a damaged node id. Takes O(log n) time. */
bool kz_ranked_has(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                   struct kz_rank_key key);

/* Returns the key at RANK, which must be less than the set's count. Takes O(log n) time. */
struct kz_rank_key kz_ranked_at(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                                uint32_t rank);

/* Copies up to CAPACITY consecutive keys into OUT, starting at RANK. Returns the number of keys
 * copied. Takes O(log n + keys copied) time. */
uint32_t kz_ranked_read(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        uint32_t rank, struct kz_rank_key *out, uint32_t capacity);

#define KZ_RANKED_CURSOR_BATCH 64

/* A buffered iterator over a set, which must not change meanwhile. */
struct kz_ranked_cursor {
    const struct kz_ranked *set;
    uint32_t rank; /* The rank of the first key that has not been loaded into KEYS yet. */
    uint32_t used;
    uint32_t filled;
    struct kz_rank_key keys[KZ_RANKED_CURSOR_BATCH];
};

/* Positions CURSOR at RANK in SET. */
static inline void kz_ranked_begin(struct kz_ranked_cursor *cursor, const struct kz_ranked *set,
                                   uint32_t rank)
{
    cursor->set = set;
    cursor->rank = rank;
    cursor->used = cursor->filled = 0;
}

/* Stores the next key in OUT_KEY, or returns false at the end of the set. */
static inline bool kz_ranked_next(const struct kz_ranked_pool *pool,
                                  struct kz_ranked_cursor *cursor, struct kz_rank_key *out_key)
{
    if (cursor->used == cursor->filled) {
        cursor->filled =
            kz_ranked_read(pool, cursor->set, cursor->rank, cursor->keys, KZ_RANKED_CURSOR_BATCH);
        cursor->rank += cursor->filled;
        cursor->used = 0;
    }
    if (cursor->filled == 0) return false;
    *out_key = cursor->keys[cursor->used++];
    return true;
}

/* Writes the pool's nodes to a state image, in time linear in the number of keys. The caller must
 * save each struct kz_ranked itself. */
void kz_ranked_pool_save(const struct kz_ranked_pool *pool, struct kz_image_writer *writer);

/* Loads a saved pool into POOL, which must be newly created. The nodes are used in place, so the
 * image's memory must outlive the pool. Returns the reader's status. After a failure, the only
 * valid operation on POOL is kz_ranked_pool_destroy(). */
enum kz_status kz_ranked_pool_open(struct kz_ranked_pool *pool, struct kz_image_reader *reader);

/* Returns the number of bytes allocated. Tree nodes that are used in place in a loaded state image
 * are not counted. */
uint64_t kz_ranked_pool_bytes(const struct kz_ranked_pool *pool);

#endif
