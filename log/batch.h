/* SPDX-License-Identifier: Apache-2.0 */
/* A batch holds consecutive ledger entries in one block of memory. Entries are appended, cached,
 * sent to peers and read back in batches, so that nothing is allocated or copied per entry.
 *
 * The entries are stored one after another in this layout, which messages between nodes also use:
 *
 *   OFFSET SIZE FIELD
 *        0    8 term
 *        8    4 size of the record
 *       12 size record
 *
 * Invariants:
 * 1. Entry i has the index first_index + i and begins at offsets[i]. Terms never decrease.
 * 2. A batch with more than one reference is immutable.
 *
 * The reference count is not atomic, so only the event loop's thread may change it. That thread
 * keeps its own reference while another thread reads the batch.
 */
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
    size_t size; /* The number of bytes in use. */
    size_t capacity;
    uint32_t *offsets;
    uint8_t *bytes;
};

/* Returns an empty batch with one reference. It can hold COUNT_MAX entries with a total of CAPACITY
 * bytes, including the 12-byte prefix of each entry. If memory runs out, the process exits, which
 * loses no acknowledged data. */
struct kz_batch *kz_batch_create(uint64_t first_index, uint32_t count_max, size_t capacity);
struct kz_batch *kz_batch_retain(struct kz_batch *batch);
void kz_batch_release(struct kz_batch *batch); /* BATCH may be NULL. */

/* Adds an entry of TERM. Returns the buffer to which the caller must write the record of SIZE
 * bytes, or NULL if the batch is full. */
uint8_t *kz_batch_add(struct kz_batch *batch, uint64_t term, uint32_t size);

/* Adds an entry of TERM with a copy of RECORD. BATCH must have enough free capacity. */
void kz_batch_put(struct kz_batch *batch, uint64_t term, const uint8_t *record, uint32_t size);

uint64_t kz_batch_term(const struct kz_batch *batch, uint32_t i);
const uint8_t *kz_batch_record(const struct kz_batch *batch, uint32_t i, uint32_t *out_size);

/* Hashes each record as a leaf of the Merkle tree. */
void kz_batch_hash(const struct kz_batch *batch, uint8_t (*out_leaves)[KZ_LEAF_HASH_SIZE]);

/* Returns the index that follows the batch's last entry. */
uint64_t kz_batch_end(const struct kz_batch *batch);

/* Copies COUNT entries from the SIZE bytes at BYTES, such as part of a peer's frame, into a new
 * batch. Only the encoding is checked: the entries must fill SIZE exactly, the terms must be
 * positive and never decrease, and kz_record_decode() must accept each record.
 * Returns KZ_OK, KZ_MALFORMED or KZ_NEWER. */
enum kz_status kz_batch_parse(uint64_t first_index, uint32_t count, const uint8_t *bytes,
                              size_t size, struct kz_batch **out_batch);

/* Appends entries I … END − 1 of FROM, counted from 0, to BATCH, which must have enough free
 * capacity. */
void kz_batch_copy(struct kz_batch *batch, const struct kz_batch *from, uint32_t i, uint32_t end);

/* Returns a new batch with a copy of those entries of BATCH whose ledger index is at least FIRST
 * and less than END. */
struct kz_batch *kz_batch_slice(const struct kz_batch *batch, uint64_t first, uint64_t end);

/* Returns the offset of entry I in the batch's bytes, or the batch's size if I equals the number of
 * entries. */
size_t kz_batch_offset(const struct kz_batch *batch, uint32_t i);

#endif
