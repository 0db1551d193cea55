/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a ledger on a thread of its own: one core reads and hashes while another uses the entries.
 *
 * Invariant: pieces come in the order of their indexes, without a gap. A bad entry ends them, after
 * all good entries before it. */
#ifndef KZ_AUDIT_READ_AHEAD_H
#define KZ_AUDIT_READ_AHEAD_H

#include "log/log.h"
#include "statemachine/base/arena.h"

#include <stdbool.h>

struct kz_read_ahead;

enum kz_read_ahead_kind {
    KZ_FEED_RECORDS, /* without results: damage to them does not matter */
    KZ_FEED_RESULTS,
    KZ_FEED_HASHED, /* with results, and with the Merkle root of all entries up to each `barrier`
                     * and up to the last one; from entry 1 on */
};

/* Consecutive entries, and a result for each: KZ_RESULT_NONE past the applied index. */
struct kz_read_ahead_chunk {
    struct kz_batch *batch;
    uint8_t *results;
    uint8_t (*roots)[KZ_HASH_SIZE]; /* NULL: nobody needs one of them */
};

/* Starts reading the entries FROM … TO of LOG (none when TO < FROM). Errors: KZ_NO_MEMORY. */
enum kz_status kz_read_ahead_start(struct kz_log *log, uint64_t from, uint64_t to,
                                   enum kz_read_ahead_kind kind, struct kz_read_ahead **out_feed,
                                   struct kz_error *error);

/* Makes the reader's thread touch the memory of ARENA, too, which the taker will use. ARENA
 * outlives the feed. */
void kz_read_ahead_touch(struct kz_read_ahead *feed, struct kz_arena *arena);

/* Waits for the next piece, which kz_read_ahead_chunk_finish() takes back.
 * Errors: KZ_NOT_FOUND (the end), KZ_CORRUPT (ERROR names the index), KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_read_ahead_next(struct kz_read_ahead *feed, struct kz_read_ahead_chunk *out_piece,
                                  struct kz_error *error);
void kz_read_ahead_chunk_finish(struct kz_read_ahead_chunk *piece);

/* Decodes the entry at PLACE, from 0, of BATCH. Errors, which name the index: KZ_CORRUPT when it is
 * no record, KZ_NEWER. */
enum kz_status kz_feed_entry(const struct kz_batch *batch, uint32_t place,
                             struct kz_entry *out_entry, struct kz_error *error);

/* Ends the thread, wherever it is. */
void kz_read_ahead_stop(struct kz_read_ahead *feed);

#endif
