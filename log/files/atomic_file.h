/* SPDX-License-Identifier: Apache-2.0 */
/* Atomic, durable writing of a whole file. The content goes to a temporary file in the same
 * directory, which is synced and then given its final name; the directory is synced last. A reader
 * sees either the previous file or the complete new one, also after a power cut.
 *
 * Every file that is replaced as a whole is written this way. The exceptions are state images and
 * ledger files, which are streamed to disk instead of being assembled in memory. */
#ifndef KZ_FILES_ATOMIC_FILE_H
#define KZ_FILES_ATOMIC_FILE_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <sys/stat.h>

struct kz_atomic_file {
    const void *bytes;
    size_t size;
    mode_t mode;              /* The file's permissions. The umask does not apply. */
    const struct stat *owner; /* If not NULL, the file gets this user and group. */
    bool inherits_owner;      /* If true, kz_ownership_inherit() chooses the owner. */
    bool create_only;         /* If true, an existing file is kept, and that is not an error. */
    /* True if no other process writes this file at the same time. A sole writer always names its
     * temporary file PATH.new, so each write replaces any leftover from a crash. If this is false,
     * the temporary file gets a random name. */
    bool is_sole_writer;
};

/* Writes FILE to PATH. After an error PATH is unchanged, unless only the sync of the directory
 * failed. In that case PATH is the new file, but a power cut may undo the change.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_atomic_file_write(const char *path, const struct kz_atomic_file *file,
                                    struct kz_error *error);

#endif
