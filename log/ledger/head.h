/* SPDX-License-Identifier: Apache-2.0 */
/* The head: one row that says what the tables must hold. Each transaction writes it. So a table
 * that lost rows is found when the ledger is opened.
 *
 *   OFFSET SIZE FIELD
 *        0    8 "KZLEDGER"
 *        8    4 format version: 2; 3 while a journal (log/ledger/wal.h) may have more
 *       12    4 zero
 *       16    8 last index
 *       24    8 last term
 *       32    8 applied index
 *       40    8 number of term runs
 *       48    8 number of memberships
 *       56    8 LMDB's number of the transaction that wrote this head
 *       64    n the last n results, n = applied index mod 1,024 (log/ledger/tables.h)
 *     64+n    8 XXH3-64 of all before
 *
 * If that number is not the last transaction's, the head is of an older state of the ledger. */
#ifndef KZ_LEDGER_HEAD_H
#define KZ_LEDGER_HEAD_H

#include "log/store/store.h"

#include <stdint.h>

#define KZ_LEDGER_VERSION    2
#define KZ_JOURNALED_VERSION 3
#define KZ_RESULTS_PER_BLOCK 1024

struct kz_head {
    uint64_t last_index;
    uint64_t last_term;
    uint64_t applied_index;
    uint64_t run_count;
    uint64_t membership_count;
    uint8_t results[KZ_RESULTS_PER_BLOCK]; /* those that are in no block yet */
    uint64_t checksum;                     /* of the row, as it was read or written */
    bool is_journaled;
};

/* Errors: KZ_MALFORMED (no head), KZ_NEWER, KZ_CORRUPT, KZ_IO. */
enum kz_status kz_head_read(struct kz_transaction *transaction, struct kz_head *out_head);
enum kz_status kz_head_write(struct kz_transaction *transaction, struct kz_head *head);

#endif
