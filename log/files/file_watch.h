/* SPDX-License-Identifier: Apache-2.0 */
/* Detects that the files of an open ledger were removed, replaced or overwritten. The kernel lets a
 * process write and sync a file that no longer has a name, so no write reports this. The test
 * simulator replaces this module.
 *
 * A watched file is *intact* while all of these hold:
 * 1. Its path leads to the same inode. This also covers each directory and mount on the path. The
 *    watch keeps the file open, so the inode's number is not reused.
 * 2. It has not become shorter.
 * 3. It has the expected content, as far as that is known.
 *
 * Times, owners and link counts are ignored, because backup tools change them without harm.
 */
#ifndef KZ_FILES_FILE_WATCH_H
#define KZ_FILES_FILE_WATCH_H

#include "log/files/directory.h"

#include <stddef.h>
#include <stdint.h>

/* The files are checked in this order, so that a message names the most important one. */
enum kz_watched_file {
    KZ_WATCHED_DATA,
    KZ_WATCHED_WAL,
    KZ_WATCHED_LMDB_LOCK,
    KZ_WATCHED_MARK,
    KZ_WATCHED_IDENTITY, /* It must keep its incarnation, and its term must not decrease. */
    KZ_WATCHED_KEY,      /* It must not change at all. */
    KZ_WATCHED_LOCK,
    KZ_WATCHED_END,
};

struct kz_file_watch;

struct kz_file_watch *kz_file_watch_create(const char *directory);

/* Call this only after LMDB is closed, because closing any descriptor of its lock file releases the
 * process's locks on it. WATCH may be NULL. */
void kz_file_watch_destroy(struct kz_file_watch *watch);

/* Starts to watch FILE as it is now. Errors: KZ_IO. */
enum kz_status kz_file_watch_add(struct kz_file_watch *watch, enum kz_watched_file file,
                                 struct kz_error *error);

/* Expects FILE to have the SIZE BYTES at OFFSET, instead of what was expected before. SIZE is at
 * most 256, and 0 expects nothing. Errors: KZ_MISMATCH (it does not have them now), KZ_IO. */
enum kz_status kz_file_watch_expect(struct kz_file_watch *watch, enum kz_watched_file file,
                                    size_t offset, const void *bytes, size_t size,
                                    struct kz_error *error);

/* Checks that FILE is intact, if it is watched. This takes one system call, and another if content
 * is expected. Errors: KZ_MISMATCH (it is not intact), KZ_IO (it cannot be examined). */
enum kz_status kz_file_watch_check(struct kz_file_watch *watch, enum kz_watched_file file,
                                   struct kz_error *error);

/* Sets ERROR to say that FILE was overwritten, and returns KZ_MISMATCH. */
enum kz_status kz_file_watch_report_overwritten(const struct kz_file_watch *watch,
                                                enum kz_watched_file file, struct kz_error *error);

/* Returns true if FILE is watched and no longer has a name anywhere. */
bool kz_file_watch_is_deleted(const struct kz_file_watch *watch, enum kz_watched_file file);

/* Copies the open FILE, if it is watched, to its usual name under DIRECTORY, and syncs the copy.
 * Errors: KZ_IO, KZ_NO_SPACE. An incomplete copy is removed. */
enum kz_status kz_file_watch_copy(const struct kz_file_watch *watch, enum kz_watched_file file,
                                  const char *directory, struct kz_error *error);

#endif
