/* SPDX-License-Identifier: Apache-2.0 */
/* One hash for the positions of all waiting applications, and the proof of one of them.
 *
 *                 positions                     a tree of the queues
 *            ┌────────┴────────┐
 *      queue 1 2019 …    queue 1 2020 …         a leaf for each: 48 bytes
 *            │
 *        its list                               a tree of its own: leaf p − 1 is the number of the
 *      ┌─────┴─────┐                            application at position p, 8 bytes
 *    1007        1002
 *
 *   a queue's leaf   0   4 territory
 *                    4   2 birth year
 *                    6   1 kind (enum kz_kind)
 *                    7   1 zero
 *                    8   8 count of waiting applications
 *                   16  32 root of its list
 *
 * Both are trees of RFC 6962, so a position is proved by two ordinary inclusion proofs. */
#ifndef KZ_MERKLE_POSITIONS_H
#define KZ_MERKLE_POSITIONS_H

#include "log/merkle/proof.h"

#define KZ_POSITIONS_LEAF_SIZE 48

/* A queue with COUNT > 0 waiting applications, in the order of calling. */
struct kz_positions_queue {
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint64_t count;
    const uint64_t *applications;
};

/* Hashes the list of QUEUE, and then the queue's leaf. Two hashes for each application. */
void kz_positions_hash(const struct kz_positions_queue *queue,
                       uint8_t out_hash[static KZ_LEAF_HASH_SIZE]);

/* Works out the root of COUNT QUEUES. They stand in the order of (territory, birth year, kind:
 * correctional before ordinary), those without waiting applications left out. Without any queue the
 * root is the SHA-256 of nothing. Two hashes for each application. */
void kz_positions_root(const struct kz_positions_queue *queues, uint32_t count,
                       uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

struct kz_position_proof {
    uint64_t application;
    uint64_t position; /* from 1 */
    uint64_t queue;    /* the number of its queue's leaf, from 0 */
    uint8_t leaf[KZ_POSITIONS_LEAF_SIZE];
    struct kz_proof in_list;
    struct kz_proof in_queues;
};

/* The hashes of all positions, kept for many proofs: up to a byte for each application, and 200 for
 * each queue. One thread at a time. */
struct kz_kept_positions;

/* Hashes COUNT > 0 QUEUES in the same order. They must outlive the result. As much work as the
 * root. */
struct kz_kept_positions *kz_kept_positions_create(const struct kz_positions_queue *queues,
                                                   uint32_t count);
void kz_kept_positions_destroy(struct kz_kept_positions *kept); /* NULL is fine */

/* Works out the root, as kz_positions_root() does. O(log COUNT). */
void kz_kept_positions_root(struct kz_kept_positions *kept,
                            uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Proves that the application at POSITION (from 1) of the queue NUMBER (from 0) stands there. Up
 * to 500 hashes. */
void kz_kept_positions_prove(struct kz_kept_positions *kept, uint32_t number, uint64_t position,
                             struct kz_position_proof *out_proof);

/* Returns: whether PROOF is right where COUNT queues have this ROOT. */
bool kz_position_proof_is_right(const struct kz_position_proof *proof, uint64_t count,
                                const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* Reads the queue's leaf of PROOF. `applications` of OUT_QUEUE is NULL. Returns: false if it is no
 * such leaf. */
bool kz_position_proof_queue(const struct kz_position_proof *proof,
                             struct kz_positions_queue *out_queue);

#endif
