/* SPDX-License-Identifier: Apache-2.0 */
/* The write-ahead log (WAL), which holds small writes until the next LMDB commit. An LMDB commit
 * writes nine pages and syncs twice. A WAL record needs one write and one sync, and many records
 * later move to LMDB in one commit.
 *
 * The records are stored in DIR/journal from offset 0 on, each at a multiple of 4096 bytes. Their
 * checksums are seeded with the checksum of the ledger's head, a summary row that every LMDB commit
 * rewrites. The commit that stores the records' content therefore invalidates them all. The WAL
 * then starts again at offset 0.
 *
 *   OFFSET SIZE FIELD
 *        0    8 XXH3-64 of the rest, seeded with the checksum of the ledger's head
 *        8    4 size of the record
 *       12    4 sequence number of the record, starting at 0
 *       16    8 index of the first entry, or 0 if there are no entries
 *       24    4 number of entries
 *       28    4 number of results
 *       32    … the entries (log/batch.h), then the results: one byte each, for the entries
 *               after the applied index
 *
 * An invalid record marks the end of the WAL. It may be a torn write, which was never acknowledged.
 * If a valid record follows it, however, the WAL is corrupted. A corrupted last record looks like a
 * torn write, and only the record count in DIR/reached reveals it (log/files/wal_and_mark_io.h). A
 * failed read is an error, and is never treated as the end.
 */
#ifndef KZ_LEDGER_WAL_H
#define KZ_LEDGER_WAL_H

#include "log/files/wal_and_mark_io.h"
#include "log/log.h"

#define KZ_WAL_RECORD_MAX ((size_t)64 << 10)

struct kz_wal {
    struct kz_append_file file;
    size_t end;     /* The file offset after the last valid record. */
    uint32_t count; /* The number of valid records. */
    uint8_t buffer[KZ_WAL_RECORD_MAX];
};

/* Opens the WAL in DIRECTORY for reading with kz_wal_next(). With TO_WRITE, creates an empty WAL
 * for writing instead.
 * Errors: KZ_NOT_FOUND (only when reading), KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_open(const char *directory, bool to_write, struct kz_wal *out_wal,
                           struct kz_error *error);
void kz_wal_close(struct kz_wal *wal); /* WAL may already be closed. */

/* Rewinds the WAL, so that the next record is at the beginning of the file. */
void kz_wal_rewind(struct kz_wal *wal);

/* Appends WRITE as one record and syncs it. A record cannot express a truncation of the ledger, so
 * WRITE must not remove existing entries.
 *
 * CHECKSUM_SEED seeds the record's checksum. Pass the checksum of the ledger's summary row
 * (log/ledger/summary_row.h). Every LMDB commit changes that row, and so invalidates the record.
 *
 * Errors: KZ_TOO_LARGE (the record does not fit; ERROR is not set), KZ_IO, KZ_NO_SPACE.
 */
enum kz_status kz_wal_append(struct kz_wal *wal, uint64_t checksum_seed,
                             const struct kz_log_write *write, struct kz_error *error);

/* A decoded WAL record. */
struct kz_wal_record {
    /* The entries, which the caller must release, or NULL if there are none. */
    struct kz_batch *entries;
    /* The results of applied entries, one byte each. They are valid until the next call of
     * kz_wal_next(). */
    const uint8_t *results;
    uint32_t result_count;
};

/* Reads the next record. A record is valid only if it was appended with the same CHECKSUM_SEED,
 * which is the checksum of the ledger's summary row (log/ledger/summary_row.h).
 * Errors:
 * - KZ_NOT_FOUND: there are no more records.
 * - KZ_CORRUPT: the record is malformed, or it fails its checksum although a later record is valid.
 * - KZ_NEWER: only a newer version of Kezek can read the record's entries.
 * - KZ_IO. */
enum kz_status kz_wal_next(struct kz_wal *wal, uint64_t checksum_seed,
                           struct kz_wal_record *out_record, struct kz_error *error);

#endif
