/* SPDX-License-Identifier: Apache-2.0 */
/* The four tables of a ledger. Each row has an XXH3-64 checksum that is seeded with the row's key.
 *
 *   TABLE         KEY                      VALUE
 *   entries       the index                checksum of the rest (8), term (8), the record
 *   results       1 + a multiple of 1,024  1,024 results from that index on, checksum (8)
 *   runs          first index of a term    the term (8), checksum (8)
 *   memberships   index of the entry       checksum of no bytes (8)
 *
 * A result is one byte that gives the outcome of applying an entry. The latest results, fewer than
 * 1,024, are stored in the ledger's summary row (the head), which each transaction writes anyway.
 * As soon as there are 1,024 of them, they become a *block*, which is a row of `results`.
 *
 * Invariant: a function that adds or drops rows updates HEAD accordingly. The caller writes the
 * head.
 *
 * Errors: every function can return KZ_IO, and KZ_CORRUPT if LMDB's own pages or a row are
 * corrupted. The transaction's error message then names the row. Functions that write can also
 * return KZ_NO_SPACE.
 */
#ifndef KZ_LEDGER_TABLES_H
#define KZ_LEDGER_TABLES_H

#include "log/ledger/summary_row.h"
#include "log/ledger/term_index.h"

/* Reads the tables `runs` (the first index of each Raft term) and `memberships` (the indexes of the
 * `membership` entries) into TERM_INDEX, which must be zero-initialized. */
enum kz_status kz_tables_read_term_index(struct kz_transaction *transaction,
                                         struct kz_term_index *term_index);

/* Checks that the tables agree with HEAD, the ledger's summary row. It compares the last entry's
 * index and term, the last block of results, and the numbers of terms and memberships. TERM_INDEX
 * must have been read from the same tables. */
enum kz_status kz_tables_check(struct kz_transaction *transaction,
                               const struct kz_summary_row *head,
                               const struct kz_term_index *term_index);

/* ---- Entries ---- */

/* Appends the entries of BATCH. An entry that begins a Raft term also gets a row in the table
 * `runs`, and a `membership` entry gets one in the table `memberships`. */
enum kz_status kz_entries_append(struct kz_transaction *transaction, struct kz_summary_row *head,
                                 const struct kz_batch *batch);

/* Truncates the ledger: deletes the entries from INDEX on, and their rows in the tables `runs` and
 * `memberships`. TERM_INDEX must describe the ledger before the truncation, and is not changed. */
enum kz_status kz_entries_drop_from(struct kz_transaction *transaction, struct kz_summary_row *head,
                                    const struct kz_term_index *term_index, uint64_t index);

/* Reads entries from index FIRST on into a new batch, and verifies their checksums and terms. The
 * batch has at most COUNT entries, SIZE_MAX bytes and 64 MiB, but always includes entry FIRST.
 * Errors: KZ_NOT_FOUND (FIRST is after the last entry). */
enum kz_status kz_entries_read(struct kz_transaction *transaction,
                               const struct kz_summary_row *head, uint64_t first, uint32_t count,
                               size_t size_max, struct kz_batch **out_batch);

/* Checks that entry INDEX has an intact row with the term that TERM_INDEX specifies.
 * Errors: KZ_NOT_FOUND (there is no such row). */
enum kz_status kz_entries_find(struct kz_transaction *transaction,
                               const struct kz_term_index *term_index, uint64_t index);

/* Repairs the row of one entry. ENTRY is a batch that holds only the correct entry. The existing
 * row may be corrupted, missing, or intact but from another term.
 * Errors: KZ_CORRUPT if the existing row is corrupted and also has the wrong size. A row's size is
 * part of LMDB's page structure, so the page itself is then corrupted and is unsafe to write to. */
enum kz_status kz_entries_restore(struct kz_transaction *transaction, const struct kz_batch *entry);

/* ---- Results ---- */

/* Appends COUNT results after the last stored result. */
enum kz_status kz_blocks_append(struct kz_transaction *transaction, struct kz_summary_row *head,
                                const uint8_t *results, uint32_t count);

/* Copies the results of COUNT consecutive entries to OUT, one byte each, starting with entry
 * FIRST_INDEX.
 * Errors: KZ_NOT_FOUND (one of the entries has no stored result yet). */
enum kz_status kz_blocks_read(struct kz_transaction *transaction, const struct kz_summary_row *head,
                              uint64_t first_index, uint32_t count, uint8_t *out);

/* Results are stored in blocks of 1,024. Returns the index of the first entry in the block that
 * contains the result of entry INDEX. */
uint64_t kz_blocks_first(uint64_t index);

/* Finds the block of results that begins with entry FIRST_INDEX.
 * Errors: KZ_NOT_FOUND (it is missing or corrupted). */
enum kz_status kz_blocks_find(struct kz_transaction *transaction, uint64_t first_index,
                              struct kz_row *out_row);

/* Repairs the block of results that begins with entry FIRST_INDEX, by overwriting it with RESULTS.
 * An intact block is left unchanged.
 * Errors: KZ_CORRUPT if the existing row has the wrong size. A row's size is part of LMDB's page
 * structure, so the page itself is then corrupted and is unsafe to write to. */
enum kz_status kz_blocks_restore(struct kz_transaction *transaction, uint64_t first_index,
                                 const uint8_t results[static KZ_RESULTS_PER_BLOCK]);

#endif
