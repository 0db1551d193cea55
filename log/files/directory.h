/* SPDX-License-Identifier: Apache-2.0 */
/* Operations on a directory that holds a ledger: locking it, and creating, renaming and syncing its
 * files so that the changes survive a crash. */
#ifndef KZ_FILES_DIRECTORY_H
#define KZ_FILES_DIRECTORY_H

#include "statemachine/base/status.h"

#include <dirent.h>

#define KZ_PATH_SIZE 4096

/* Writes DIRECTORY/NAME to OUT_PATH. Errors: KZ_IO (the path is too long). */
enum kz_status kz_path_join(const char *directory, const char *name,
                            char out_path[static KZ_PATH_SIZE], struct kz_error *error);

/* Takes a writer's exclusive lock on DIRECTORY/lock. Pass OUT_LOCK to kz_directory_unlock() to
 * release it. If CREATE is true, a missing directory is created.
 * Errors: KZ_LOCKED (ERROR says who holds the lock), KZ_NOT_FOUND, KZ_IO. */
enum kz_status kz_directory_lock(const char *directory, bool create, int *out_lock,
                                 struct kz_error *error);

/* Takes a reader's lock, which excludes only writers. If the directory is read-only and has no lock
 * file, succeeds without locking and sets OUT_LOCK to -1. Errors: those of kz_directory_lock(). */
enum kz_status kz_directory_lock_shared(const char *directory, int *out_lock,
                                        struct kz_error *error);
void kz_directory_unlock(int lock);

/* Syncs DIRECTORY, which makes the names of its files durable. Errors: KZ_IO. */
enum kz_status kz_directory_sync(const char *directory, struct kz_error *error);

/* Makes the name of PATH durable by syncing PARENT, the directory that contains it. Syncing PARENT
 * requires permission to read it. If this user may only write to PARENT (as with mode 1733), the
 * whole file system is synced instead. Errors: KZ_IO. */
enum kz_status kz_directory_sync_entry(const char *parent, const char *path,
                                       struct kz_error *error);

/* Creates the directory PATH, accessible only to its owner, unless it exists. The parent is synced,
 * because a power cut could otherwise lose the new directory with all its files.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_directory_make(const char *path, struct kz_error *error);

/* Reads the next name from the open DIRECTORY at PATH, skipping "." and "..". OUT_NAME is valid
 * until the next call, and is NULL after the last name. Errors: KZ_IO. */
enum kz_status kz_directory_next(DIR *directory, const char *path, const char **out_name,
                                 struct kz_error *error);

/* Creates the directory PATH or, if it exists, removes the files in it.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_directory_make_empty(const char *path, struct kz_error *error);

/* Renames the path FROM to the path TO, both in DIRECTORY, and syncs the directory.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_file_rename(const char *directory, const char *from, const char *to,
                              struct kz_error *error);

/* Returns the status that corresponds to errno, and sets ERROR to "cannot VERB PATH: reason". */
enum kz_status kz_file_fail(const char *verb, const char *path, struct kz_error *error);

/* Classifies the errno CODE of a failed open or read. Returns KZ_USAGE if the path or its
 * permissions are wrong, and KZ_IO for any other failure, which may be temporary. */
enum kz_status kz_file_classify(int code);

#endif
