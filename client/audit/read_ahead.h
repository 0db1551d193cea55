/* SPDX-License-Identifier: Apache-2.0 */
/* A ledger reader with its own thread, so that one core reads and hashes entries while another
 * processes them.
 *
 * Invariant: chunks are delivered in index order, without gaps. A bad entry ends the sequence,
 * after all the valid entries before it have been delivered.
 */
#ifndef KZ_AUDIT_READ_AHEAD_H
#define KZ_AUDIT_READ_AHEAD_H

#include "log/log.h"
#include "statemachine/base/arena.h"

struct kz_read_ahead;

enum kz_read_ahead_kind {
    /* Read only the encoded entries. Their stored results (accepted or refused) are skipped, so
     * corrupted results cause no error. */
    KZ_READ_AHEAD_RECORDS,
    KZ_READ_AHEAD_RESULTS,
    /* The encoded entries, their stored results, and the ledger's Merkle root at each `barrier`
     * entry and at the last entry. Reading must start at entry 1. */
    KZ_READ_AHEAD_HASHED,
};

/* Consecutive entries, each with its stored result (accepted, or the reason for refusal). An entry
 * that has not been applied yet has KZ_RESULT_NONE. */
struct kz_read_ahead_chunk {
    struct kz_batch *batch;
    uint8_t *results;
    /* An array of the ledger's Merkle roots, with one element per entry of the chunk. Roots are
     * computed only with KZ_READ_AHEAD_HASHED, and only for `barrier` entries and the last entry to
     * be read. The pointer is NULL if the chunk has no computed root. */
    uint8_t (*roots)[KZ_HASH_SIZE];
};

/* Starts reading the entries FROM to TO of LOG. The range is empty if TO < FROM. Errors:
 * KZ_NO_MEMORY. */
enum kz_status kz_read_ahead_start(struct kz_log *log, uint64_t from, uint64_t to,
                                   enum kz_read_ahead_kind kind, struct kz_read_ahead **out_reader,
                                   struct kz_error *error);

/* Makes the reader thread also pre-fault the memory pages of ARENA, so that the thread that
 * processes the entries does not have to wait for page faults. ARENA must outlive the reader. */
void kz_read_ahead_touch(struct kz_read_ahead *reader, struct kz_arena *arena);

/* Waits for the next chunk. The caller must release it with kz_read_ahead_chunk_finish().
 *
 * Errors: KZ_NOT_FOUND after the last chunk, KZ_CORRUPT (ERROR names the entry), KZ_IO,
 * KZ_NO_MEMORY.
 */
enum kz_status kz_read_ahead_next(struct kz_read_ahead *reader,
                                  struct kz_read_ahead_chunk *out_chunk, struct kz_error *error);
void kz_read_ahead_chunk_finish(struct kz_read_ahead_chunk *chunk);

/* Decodes the entry at OFFSET in BATCH, counted from 0.
 *
 * Errors, whose messages name the entry: KZ_CORRUPT if it is not a valid record, KZ_NEWER if it has
 * a newer format.
 */
enum kz_status kz_read_ahead_decode(const struct kz_batch *batch, uint32_t offset,
                                    struct kz_entry *out_entry, struct kz_error *error);

/* Stops the thread, even if it has not finished, and frees the reader. */
void kz_read_ahead_stop(struct kz_read_ahead *reader);

#endif
