/* SPDX-License-Identifier: Apache-2.0 */
/* The two files that follow each write of a ledger. The simulation has its own in their place.
 *
 * DIR/journal is a place of fixed size, which is written over and over. All of it has its room on
 * the disk from the beginning, so a write changes bytes and nothing else, and takes one sync.
 *
 * DIR/reached says how far the ledger ever came. An older copy of a ledger's file has only right
 * checksums, yet it lacks entries that this node called durable. If the node went on with it, these
 * entries could be lost. So the number of the last transaction stands outside of the ledger. The
 * file is the first copy of a small file (log/files/small_file.h). It is written after each
 * transaction and each record, and not synced: it may be behind the ledger, and is never ahead. */
#ifndef KZ_PROGRESS_H
#define KZ_PROGRESS_H

#include "statemachine/base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Opens DIRECTORY/journal to read. Or TO_WRITE: makes it, or clears the one that is there, which
 * may be another ledger's. OUT_SIZE: its size. Errors: KZ_NOT_FOUND, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_journal_file_open(const char *directory, bool to_write, int *out_file,
                                    size_t *out_size, struct kz_error *error);

/* Returns: whether the SIZE bytes at BYTES are durable at OFFSET. */
bool kz_journal_file_write(int file, const void *bytes, size_t size, size_t offset);

/* Returns: whether SIZE bytes from OFFSET on were read to OUT. */
bool kz_journal_file_read(int file, void *out, size_t size, size_t offset);

/* The content of DIR/reached: 8 bytes each. */
struct kz_reached {
    uint64_t transaction; /* LMDB's count */
    uint64_t records;     /* of the journal, behind it */
};

/* Returns: what DIRECTORY/reached says. A missing or damaged file says nothing: zeros. */
struct kz_reached kz_reached_read(const char *directory);

/* Opens DIRECTORY/reached to write, or makes it. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_reached_open(const char *directory, int *out_file, struct kz_error *error);

/* Removes DIRECTORY/reached, before a new ledger is made there. */
enum kz_status kz_reached_forget(const char *directory, struct kz_error *error);

/* Notes that TRANSACTION and RECORDS behind it are durable. If the write fails, the file keeps
 * earlier numbers. */
void kz_reached_note(int file, uint64_t transaction, uint64_t records);

void kz_progress_close(int file); /* either of them; -1 is fine */

#endif
