/* SPDX-License-Identifier: Apache-2.0 */
/* Small writes that LMDB does not have yet. A commit of LMDB writes nine pages and syncs twice. A
 * record of the journal takes one write and one sync, and LMDB gets many of them at once, later.
 *
 * The records stand in DIR/journal, from its beginning on, each at a multiple of 4096 bytes. They
 * follow the head that LMDB had when they were written. The next commit has what they say, and
 * another head; so it ends them all, and the next record is the first one again.
 *
 *   OFFSET SIZE FIELD
 *        0    8 XXH3-64 of what follows, seeded with the checksum of the ledger's head
 *        8    4 size of the record
 *       12    4 its number, from 0 on
 *       16    8 index of its first entry, 0: it has none
 *       24    4 number of entries
 *       28    4 number of results
 *       32    … the entries (log/batch.h), then the results: a byte each, for the next entries
 *               without one
 *
 * A bad record is a torn write, which was never acknowledged, and marks the end. A bad record that
 * is followed by a valid one means corruption. A corrupted last record looks like a torn write;
 * only the count in DIR/reached reveals it (log/files/append_files.h). A failed read is an error,
 * and never the end. */
#ifndef KZ_LEDGER_WAL_H
#define KZ_LEDGER_WAL_H

#include "log/files/append_files.h"
#include "log/log.h"

#define KZ_WAL_RECORD_MAX ((size_t)64 << 10)

struct kz_logger_write {
    struct kz_append_file file;
    size_t end;     /* of the records that count */
    uint32_t count; /* of these records */
    uint8_t buffer[KZ_WAL_RECORD_MAX];
};

/* Opens DIRECTORY's journal: to read, when kz_wal_next() finds the records; or to write an
 * empty one. Errors: KZ_NOT_FOUND (only to read), KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_open(const char *directory, bool to_write,
                           struct kz_logger_write *out_journal, struct kz_error *error);
void kz_wal_close(struct kz_logger_write *journal); /* a closed one is fine */

/* The next record begins at the file's beginning. */
void kz_wal_begin(struct kz_logger_write *journal);

/* Appends WRITE, which drops nothing, behind the HEAD with that checksum, and syncs it. Errors:
 * KZ_TOO_LARGE (it does not fit; ERROR is untouched), KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_append(struct kz_logger_write *journal, uint64_t head,
                             const struct kz_log_write *write, struct kz_error *error);

/* A record, as read. */
struct kz_wal_record {
    struct kz_batch *entries; /* to be released; NULL: none */
    const uint8_t *results;   /* valid until the next call */
    uint32_t result_count;
};

/* Reads the next record behind the HEAD with that checksum. Errors: KZ_NOT_FOUND (there is none),
 * KZ_CORRUPT (it is damaged, and another one is behind it), KZ_NEWER (only a later version can read
 * its entries), KZ_IO. */
enum kz_status kz_wal_next(struct kz_logger_write *journal, uint64_t head,
                           struct kz_wal_record *out_record, struct kz_error *error);

#endif
