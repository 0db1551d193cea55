/* SPDX-License-Identifier: Apache-2.0 */
/* The four tables of a ledger. Each row has an XXH3-64, seeded with its key.
 *
 *   TABLE         KEY                        VALUE
 *   entries       the index                  XXH3-64 of what follows (8), term (8), the record
 *   results       1 + a multiple of 1,024    1,024 results from there on, their XXH3-64 (8)
 *   runs          first index of a term      the term (8), its XXH3-64 (8)
 *   memberships   index of the entry         XXH3-64 of no bytes (8)
 *
 * A result is a byte. The last ones, fewer than 1,024, stand in the head, which each transaction
 * writes anyway. As soon as there are 1,024 they become a block, a row of `results`.
 *
 * Invariant: what adds or drops rows changes HEAD to fit. The caller writes it.
 *
 * Errors of all: KZ_CORRUPT (LMDB's own pages, or a row that ERROR names), KZ_IO; of those that
 * write KZ_NO_SPACE too. */
#ifndef KZ_LEDGER_TABLES_H
#define KZ_LEDGER_TABLES_H

#include "log/ledger/head.h"
#include "log/ledger/term_index.h"

/* Reads the terms and memberships into HISTORY, which is all zero. */
enum kz_status kz_tables_read_history(struct kz_transaction *transaction,
                                      struct kz_term_index *history);

/* Compares HEAD with the ends of all tables, whose HISTORY was read. */
enum kz_status kz_tables_check(struct kz_transaction *transaction, const struct kz_head *head,
                               const struct kz_term_index *history);

/* ---- Entries ---- */

/* Adds BATCH after the last entry, with its runs and memberships. */
enum kz_status kz_entries_append(struct kz_transaction *transaction, struct kz_head *head,
                                 const struct kz_batch *batch);

/* Drops the entries from INDEX on, with their runs and memberships. HISTORY: of all entries, and
 * not changed. */
enum kz_status kz_entries_drop_from(struct kz_transaction *transaction, struct kz_head *head,
                                    const struct kz_term_index *history, uint64_t index);

/* Reads up to COUNT entries from FIRST on, as kz_log_read() does. Errors: KZ_NOT_FOUND. */
enum kz_status kz_entries_read(struct kz_transaction *transaction, const struct kz_head *head,
                               uint64_t first, uint32_t count, size_t size_max,
                               struct kz_batch **out_batch);

/* Looks for a whole row of INDEX, with the term that HISTORY says. Errors: KZ_NOT_FOUND. */
enum kz_status kz_entries_find(struct kz_transaction *transaction,
                               const struct kz_term_index *history, uint64_t index);

/* Writes ENTRY, which is one alone, over its damaged row, over a whole one of another term, or
 * where it is missing. Errors: KZ_CORRUPT when a damaged row has another size: then LMDB's own
 * pages are damaged, and must not be written. */
enum kz_status kz_entries_restore(struct kz_transaction *transaction, const struct kz_batch *entry);

/* ---- Results ---- */

/* Adds COUNT results after the last one. */
enum kz_status kz_blocks_append(struct kz_transaction *transaction, struct kz_head *head,
                                const uint8_t *results, uint32_t count);

/* Copies COUNT results from FIRST_INDEX on to OUT. Errors: KZ_NOT_FOUND (HEAD has fewer). */
enum kz_status kz_blocks_read(struct kz_transaction *transaction, const struct kz_head *head,
                              uint64_t first_index, uint32_t count, uint8_t *out);

/* Returns: the first index of INDEX's block. */
uint64_t kz_blocks_first(uint64_t index);

/* Looks for a whole block that begins at FIRST_INDEX. Errors: KZ_NOT_FOUND. */
enum kz_status kz_blocks_find(struct kz_transaction *transaction, uint64_t first_index,
                              struct kz_row *out_row);

/* Writes the block with its RESULTS, unless it is whole. Errors: KZ_CORRUPT when its row has
 * another size: then LMDB's own pages are damaged, and must not be written. */
enum kz_status kz_blocks_restore(struct kz_transaction *transaction, uint64_t first_index,
                                 const uint8_t results[static KZ_RESULTS_PER_BLOCK]);

#endif
