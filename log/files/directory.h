/* SPDX-License-Identifier: Apache-2.0 */
/* A directory that holds a ledger: its lock, and changes to its files that survive a crash. */
#ifndef KZ_FILES_DIRECTORY_H
#define KZ_FILES_DIRECTORY_H

#include "statemachine/base/status.h"

#include <dirent.h>
#include <stdbool.h>

#define KZ_PATH_SIZE 4096

/* Writes DIRECTORY/NAME to OUT_PATH. Errors: KZ_IO when the path is too long. */
enum kz_status kz_path_join(const char *directory, const char *name,
                            char out_path[static KZ_PATH_SIZE], struct kz_error *error);

/* Takes the lock DIRECTORY/lock, which one process at a time can hold. With CREATE, makes the
 * directory if there is none. OUT_LOCK is given to kz_directory_unlock(); it is -1 for a directory
 * without a lock file that this process can not write to (never with CREATE).
 * Errors: KZ_LOCKED (ERROR names the process that holds the lock), KZ_NOT_FOUND, KZ_IO. */
enum kz_status kz_directory_lock(const char *directory, bool create, int *out_lock,
                                 struct kz_error *error);
void kz_directory_unlock(int lock);

/* Makes the names in DIRECTORY durable. Errors: KZ_IO. */
enum kz_status kz_directory_sync(const char *directory, struct kz_error *error);

/* Makes the name of PATH, a file or directory in PARENT, durable. If this user may write to PARENT
 * but not read it (mode 1733), the whole file system is synced. Errors: KZ_IO. */
enum kz_status kz_directory_sync_entry(const char *parent, const char *path,
                                       struct kz_error *error);

/* Creates the directory PATH, private to its owner, unless it exists. Its parent is synced, since a
 * power cut could otherwise lose it with all its files. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_directory_make(const char *path, struct kz_error *error);

/* Reads the next name of the open DIRECTORY at PATH, skipping "." and "..". OUT_NAME is NULL at the
 * end, and valid until the next call. Errors: KZ_IO. */
enum kz_status kz_directory_next(DIR *directory, const char *path, const char **out_name,
                                 struct kz_error *error);

/* Makes the directory PATH, or removes the files in it. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_directory_make_empty(const char *path, struct kz_error *error);

/* Renames the path FROM to the path TO, both in DIRECTORY, durably. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_file_rename(const char *directory, const char *from, const char *to,
                              struct kz_error *error);

/* Returns: the status for errno, with the sentence "cannot VERB PATH: reason" in ERROR. */
enum kz_status kz_file_fail(const char *verb, const char *path, struct kz_error *error);

/* Classifies the errno CODE of a failed open or read. Returns: KZ_USAGE if the path or its
 * permissions are wrong, and KZ_IO for any other failure, which may be temporary. */
enum kz_status kz_file_classify(int code);

#endif
