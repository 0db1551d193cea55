/* SPDX-License-Identifier: Apache-2.0 */
/* The position tree: one Merkle root for the positions of all waiting applications, and proofs of a
 * single position.
 *
 *                 positions                  the tree of all queues
 *            ┌────────┴────────┐
 *      queue 1 2019 …    queue 1 2020 …      one leaf of 48 bytes for each queue
 *            │
 *        its list                            one tree per queue; leaf p − 1 is the 8-byte
 *      ┌─────┴─────┐                         number of the application at position p
 *    1007        1002
 *
 * The leaf of a queue has this layout:
 *
 *   OFFSET SIZE FIELD
 *        0    4 territory
 *        4    2 birth year
 *        6    1 kind (enum kz_kind)
 *        7    1 zero
 *        8    8 number of waiting applications
 *       16   32 root of the queue's list
 *
 * Both levels are RFC 6962 trees, so a position is proved by two ordinary inclusion proofs.
 */
#ifndef KZ_MERKLE_QUEUE_POSITION_TREE_H
#define KZ_MERKLE_QUEUE_POSITION_TREE_H

#include "log/merkle/proof.h"

#define KZ_POSITIONS_LEAF_SIZE 48
/* With more waiting applications, a memo's runs replace each other too soon to save time. */
#define KZ_POSITIONS_MEMO_WAITING_MAX 16000

/* One queue, which has at least one waiting application. `applications` holds the applications' IDs
 * in queue order. */
struct kz_positions_queue {
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint64_t count;
    const uint64_t *applications;
};

/* Computes the Merkle root of the positions in COUNT QUEUES. They must be sorted by territory,
 * birth year and kind (KZ_CORRECTIONAL before KZ_ORDINARY), and queues without waiting applications
 * must be left out. If COUNT is 0, the root is the SHA-256 of the empty string. Costs two hashes
 * per application. */
void kz_positions_root(const struct kz_positions_queue *queues, uint32_t count,
                       uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* One version of a queue with its hashes, from which the next version is hashed at less cost. A
 * zero-initialized struct is an empty cache. */
struct kz_positions_cache {
    uint8_t hash[KZ_LEAF_HASH_SIZE]; /* The hash of the queue's leaf in the tree of all queues. */
    uint64_t count;
    uint64_t *applications;
    uint8_t (*chunk_roots)[KZ_LEAF_HASH_SIZE];
};

/* Returns an empty memo of 9 MB, which the caller frees. It remembers the roots of short runs of
 * applications. When a child leaves, all later chunks change, but they contain the same runs at
 * other offsets. */
struct kz_positions_memo *kz_positions_memo_create(void);

/* Stores QUEUE in CACHE. Only the chunks of 128 positions that differ from the previous version are
 * hashed. Returns the number of positions in them. MEMO may be NULL, or be shared by all queues. */
uint64_t kz_positions_cache_update(struct kz_positions_cache *cache, struct kz_positions_memo *memo,
                                   const struct kz_positions_queue *queue);
/* Frees the memory of CACHE, and leaves it empty. */
void kz_positions_cache_finish(struct kz_positions_cache *cache);

struct kz_position_proof {
    uint64_t application;
    uint64_t position; /* The application's position in its queue, starting at 1. */
    /* The index of the queue's leaf in the Merkle tree of all queues, starting at 0. */
    uint64_t queue;
    uint8_t leaf[KZ_POSITIONS_LEAF_SIZE];
    struct kz_proof in_list;
    struct kz_proof in_queues;
};

/* The Merkle tree of all queue positions, with cached hashes for building many proofs. It takes up
 * to one byte per application and 200 bytes per queue. It is not thread-safe. */
struct kz_position_tree;

/* Builds the cached tree for COUNT > 0 QUEUES, sorted as for kz_positions_root(). QUEUES must
 * outlive the tree. The cost is the same as that of kz_positions_root(). */
struct kz_position_tree *kz_position_tree_create(const struct kz_positions_queue *queues,
                                                 uint32_t count);
/* POSITION_TREE may be NULL. */
void kz_position_tree_destroy(struct kz_position_tree *position_tree);

/* Computes the Merkle root of all queue positions from the cached hashes. The cost is logarithmic
 * in the number of queues. */
void kz_position_tree_root(struct kz_position_tree *position_tree,
                           uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Builds the proof for the application at POSITION (starting at 1) in one queue. NUMBER is that
 * queue's index in the array from which the tree was built. Costs up to 500 hashes. */
void kz_position_tree_prove(struct kz_position_tree *position_tree, uint32_t number,
                            uint64_t position, struct kz_position_proof *out_proof);

/* Returns true if PROOF is valid for a position tree with COUNT queues and this ROOT. */
bool kz_position_proof_is_valid(const struct kz_position_proof *proof, uint64_t count,
                                const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* Decodes the queue's leaf in PROOF to OUT_QUEUE, whose `applications` is set to NULL. Returns
 * false if the leaf is malformed. */
bool kz_position_proof_queue(const struct kz_position_proof *proof,
                             struct kz_positions_queue *out_queue);

#endif
