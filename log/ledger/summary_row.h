/* SPDX-License-Identifier: Apache-2.0 */
/* The head of the ledger: a single summary row that states what the tables must contain. Every
 * transaction writes it, so a table that has lost rows is detected when the ledger is opened.
 *
 *   OFFSET SIZE FIELD
 *        0    8 "KZLEDGER"
 *        8    4 format version: 2, or 3 while the WAL (log/ledger/wal.h) may hold later writes
 *       12    4 zero
 *       16    8 last index
 *       24    8 last term
 *       32    8 applied index
 *       40    8 number of Raft terms that have entries
 *       48    8 number of `membership` entries
 *       56    8 id of the LMDB transaction that wrote this head
 *       64    n the last n results, n = applied index mod 1,024 (log/ledger/tables.h)
 *     64+n    8 XXH3-64 of all preceding bytes
 *
 * If the stored transaction id is not that of LMDB's last transaction, the head belongs to an older
 * state of the ledger and counts as corrupted.
 */
#ifndef KZ_LEDGER_SUMMARY_ROW_H
#define KZ_LEDGER_SUMMARY_ROW_H

#include "log/store/store.h"

#include <stdint.h>

#define KZ_LEDGER_VERSION          2
#define KZ_LEDGER_VERSION_WITH_WAL 3
#define KZ_RESULTS_PER_BLOCK       1024

struct kz_summary_row {
    uint64_t last_index;
    uint64_t last_term;
    uint64_t applied_index;
    uint64_t run_count;
    uint64_t membership_count;
    /* The results of the most recently applied entries, one byte each. When there are 1,024 of
     * them, they move to the table `results` as one block. */
    uint8_t results[KZ_RESULTS_PER_BLOCK];
    /* The checksum of the row, as it was last read or written. */
    uint64_t checksum;
    bool has_wal;
};

/* Reads and validates the ledger's summary row. Errors: KZ_MALFORMED (the row does not exist),
 * KZ_NEWER (a newer format), KZ_CORRUPT, KZ_IO. */
enum kz_status kz_summary_row_read(struct kz_transaction *transaction,
                                   struct kz_summary_row *out_head);
enum kz_status kz_summary_row_write(struct kz_transaction *transaction,
                                    struct kz_summary_row *head);

#endif
