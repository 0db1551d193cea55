/* SPDX-License-Identifier: Apache-2.0 */
/* I/O on the two files that are written with each append to a ledger. The test simulator replaces
 * this module.
 *
 * DIR/journal holds the write-ahead log (WAL). It has a fixed size and is allocated in full when it
 * is opened for writing, so an append changes no metadata and needs one sync.
 *
 * DIR/reached holds the *high-water mark*, which records how far the ledger has been written. It
 * reveals that the ledger's file was replaced by an older copy. Such a copy has valid checksums,
 * but lacks entries that this node acknowledged. The mark is written after each LMDB transaction
 * and each WAL record, in the format of log/files/metadata_file_format.h but with only one copy. It
 * is not synced then, so it may lag behind the ledger after a power cut, but it is never ahead.
 */
#ifndef KZ_FILES_WAL_AND_MARK_IO_H
#define KZ_FILES_WAL_AND_MARK_IO_H

#include "log/files/directory.h"

#include <stddef.h>
#include <stdint.h>

/* A handle for one of the two files that each append writes: DIR/journal or DIR/reached. */
struct kz_append_file {
    int descriptor; /* The file descriptor, or -1 if the file is closed. */
    size_t size;    /* The file's size in bytes. It is set only for the WAL. */
    char path[KZ_PATH_SIZE];
};

/* Opens DIRECTORY/journal, for writing if TO_WRITE is true and otherwise for reading. Opening for
 * writing creates the file if it is missing. It erases an existing file, because that file may
 * belong to another ledger. FILE stays closed on failure.
 * Errors: KZ_NOT_FOUND, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_file_open(struct kz_append_file *file, const char *directory, bool to_write,
                                struct kz_error *error);

/* Writes SIZE bytes at OFFSET, without a sync. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_file_write(const struct kz_append_file *file, size_t offset,
                                 const void *bytes, size_t size, struct kz_error *error);

/* Makes the file durable, including what another process wrote. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_file_sync(const struct kz_append_file *file, struct kz_error *error);

/* Reads SIZE bytes at OFFSET. The range must lie within the file. Errors: KZ_IO. */
enum kz_status kz_wal_file_read(const struct kz_append_file *file, size_t offset, size_t size,
                                void *out, struct kz_error *error);

/* The high-water mark, which records how far the ledger has been written. The file DIR/reached
 * stores each field in 8 bytes. */
struct kz_high_water_mark {
    uint64_t transaction; /* The number of the last LMDB transaction. */
    uint64_t records;     /* The number of WAL records written since the last LMDB commit. */
};

/* Reads the high-water mark from DIRECTORY/reached. A missing or corrupted file yields zeros,
 * because a power cut can cause either.
 * Errors: KZ_IO (the file exists and cannot be read), KZ_NEWER. */
enum kz_status kz_high_water_mark_read(const char *directory, struct kz_high_water_mark *out_mark,
                                       struct kz_error *error);

/* Opens DIRECTORY/reached for writing, and creates it if necessary. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_high_water_mark_open(struct kz_append_file *file, const char *directory,
                                       struct kz_error *error);

/* Removes DIRECTORY/reached. Call this before a new ledger is created in DIRECTORY, which would
 * otherwise look like an outdated copy of the previous ledger. */
enum kz_status kz_high_water_mark_remove(const char *directory, struct kz_error *error);

/* Records in FILE how far the ledger has been written, without a sync.
 * Errors: KZ_IO, KZ_NO_SPACE. After an error, the file lags behind the ledger. */
enum kz_status kz_high_water_mark_write(const struct kz_append_file *file,
                                        struct kz_high_water_mark mark, struct kz_error *error);

/* Makes the mark durable. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_high_water_mark_sync(const struct kz_append_file *file, struct kz_error *error);

void kz_append_file_close(struct kz_append_file *file); /* FILE may already be closed. */

#endif
