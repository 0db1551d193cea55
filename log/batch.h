/* SPDX-License-Identifier: Apache-2.0 */
/* Consecutive ledger entries in one piece of memory. Batches are appended, cached, sent to peers
 * and read back, so that nothing is allocated or copied for each entry.
 *
 *   OFFSET SIZE FIELD          of each entry, one after the other; the same in peers' messages
 *        0    8 term
 *        8    4 size of the record
 *       12 size record
 *
 * Invariants:
 * 1. Entry i has the index first_index + i and begins at offsets[i]. Terms never fall.
 * 2. A batch with more than one reference is not changed any more.
 *
 * References are counted without atomics. They belong to one thread, the loop, which keeps its own
 * reference while another thread reads the batch. */
#ifndef KZ_LOG_BATCH_H
#define KZ_LOG_BATCH_H

#include "log/merkle/hash.h"
#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_ENTRY_PREFIX_SIZE 12

struct kz_batch {
    uint64_t first_index;
    uint32_t references;
    uint32_t count;
    uint32_t count_max;
    size_t size; /* bytes used */
    size_t capacity;
    uint32_t *offsets;
    uint8_t *bytes;
};

/* Returns: an empty batch with one reference, and with room for COUNT_MAX entries of CAPACITY bytes
 * together (prefixes included). Without memory it ends the process: a restart loses nothing. */
struct kz_batch *kz_batch_create(uint64_t first_index, uint32_t count_max, size_t capacity);
struct kz_batch *kz_batch_retain(struct kz_batch *batch);
void kz_batch_release(struct kz_batch *batch); /* NULL is fine */

/* Adds an entry of TERM. Returns: room for its record of SIZE bytes; NULL if the batch is full. */
uint8_t *kz_batch_add(struct kz_batch *batch, uint64_t term, uint32_t size);

/* Adds an entry of TERM with a copy of RECORD to BATCH, which has room for it. */
void kz_batch_put(struct kz_batch *batch, uint64_t term, const uint8_t *record, uint32_t size);

uint64_t kz_batch_term(const struct kz_batch *batch, uint32_t i);
const uint8_t *kz_batch_record(const struct kz_batch *batch, uint32_t i, uint32_t *out_size);

/* Hashes each record as a leaf of the Merkle tree. */
void kz_batch_hash(const struct kz_batch *batch, uint8_t (*out_leaves)[KZ_LEAF_HASH_SIZE]);

/* Returns: the index after the last entry. */
uint64_t kz_batch_end(const struct kz_batch *batch);

/* Copies the COUNT entries that the SIZE bytes at BYTES (of a peer's frame) hold into a new batch.
 * Checks only their form: the entries fill SIZE exactly, terms are above 0 and never fall, each
 * record decodes (kz_record_decode).
 * Returns: KZ_OK, KZ_MALFORMED or KZ_NEWER. */
enum kz_status kz_batch_parse(uint64_t first_index, uint32_t count, const uint8_t *bytes,
                              size_t size, struct kz_batch **out_batch);

/* Adds entries I … END − 1 of FROM to BATCH, which has room for them. */
void kz_batch_copy(struct kz_batch *batch, const struct kz_batch *from, uint32_t i, uint32_t end);

/* Returns: a new batch with the entries FIRST … END − 1 of BATCH. */
struct kz_batch *kz_batch_slice(const struct kz_batch *batch, uint64_t first, uint64_t end);

/* Returns: where entry I begins in the batch's bytes; its size for I = count. */
size_t kz_batch_offset(const struct kz_batch *batch, uint32_t i);

#endif
