/* SPDX-License-Identifier: Apache-2.0 */
/* The two files that are written with each append to a ledger. The simulator replaces this module.
 *
 * DIR/journal holds the write-ahead log. It has a fixed size and is allocated in full when it is
 * opened for writing, so an append changes no metadata and needs one sync.
 *
 * DIR/reached is the ledger's high-water mark. An older copy of the ledger's file has only valid
 * checksums, yet it lacks entries that this node acknowledged. The number of the last transaction
 * is therefore stored outside the ledger, as the first copy of a small file
 * (log/files/small_file.h). It is written after each transaction and each record, and it is not
 * synced: it may be behind the ledger after a power cut, and it is never ahead. */
#ifndef KZ_FILES_APPEND_FILES_H
#define KZ_FILES_APPEND_FILES_H

#include "log/files/directory.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Either of the two files. */
struct kz_append_file {
    int descriptor; /* -1: closed */
    size_t size;    /* of the write-ahead log */
    char path[KZ_PATH_SIZE];
};

/* Opens DIRECTORY/journal to read. With TO_WRITE, creates it, or clears the existing one, which may
 * belong to another ledger. FILE stays closed on failure. Errors: KZ_NOT_FOUND, KZ_IO,
 * KZ_NO_SPACE. */
enum kz_status kz_wal_file_open(struct kz_append_file *file, const char *directory, bool to_write,
                                struct kz_error *error);

/* Writes SIZE bytes at OFFSET, without a sync. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_file_write(const struct kz_append_file *file, size_t offset,
                                 const void *bytes, size_t size, struct kz_error *error);

/* Makes the file durable, including what another process wrote. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_wal_file_sync(const struct kz_append_file *file, struct kz_error *error);

/* Reads SIZE bytes at OFFSET, all of which lie within the file's size. Errors: KZ_IO. */
enum kz_status kz_wal_file_read(const struct kz_append_file *file, size_t offset, size_t size,
                                void *out, struct kz_error *error);

/* The content of DIR/reached: 8 bytes each. */
struct kz_reached {
    uint64_t transaction; /* LMDB's count */
    uint64_t records;     /* of the journal, behind it */
};

/* Reads DIRECTORY/reached. A missing or damaged file yields zeros, because a power cut can leave
 * one. Errors: KZ_IO (the file exists and cannot be read), KZ_NEWER. */
enum kz_status kz_reached_read(const char *directory, struct kz_reached *out_reached,
                               struct kz_error *error);

/* Opens DIRECTORY/reached to write, or creates it. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_reached_open(struct kz_append_file *file, const char *directory,
                               struct kz_error *error);

/* Removes DIRECTORY/reached, before a new ledger is made there. */
enum kz_status kz_reached_forget(const char *directory, struct kz_error *error);

/* Records that REACHED is durable. Errors: KZ_IO, KZ_NO_SPACE; the file is then behind. */
enum kz_status kz_reached_note(const struct kz_append_file *file, struct kz_reached reached,
                               struct kz_error *error);

void kz_append_close(struct kz_append_file *file); /* a closed one is fine */

#endif
