/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes Kezek's kinds of copy, so that a command that was given the wrong kind can name the
 * conversion. */
#ifndef KZ_FILES_COPY_KIND_H
#define KZ_FILES_COPY_KIND_H

#include "statemachine/base/status.h"

enum kz_copy_kind {
    KZ_COPY_UNKNOWN,
    KZ_COPY_DIRECTORY, /* A snapshot, an import, a mirror or a node's directory. */
    KZ_COPY_SERVICE,   /* The directory of a backup or a gateway, which contains a mirror. */
    KZ_COPY_LEDGER_FILE,
    KZ_COPY_EXPORT,
    KZ_COPY_ARCHIVE, /* The encrypted secrets of a backup. */
};

/* A pipe is not read, so its kind is unknown.
 * Errors: KZ_IO (the file was opened, but cannot be read). */
enum kz_status kz_copy_kind_of(const char *path, enum kz_copy_kind *out_kind,
                               struct kz_error *error);

/* Succeeds if PATH is of the kind WANTED, or of no known kind.
 * Errors: KZ_MALFORMED (it is of another kind), and those of kz_copy_kind_of(). */
enum kz_status kz_copy_kind_check(const char *path, enum kz_copy_kind wanted,
                                  struct kz_error *error);

#endif
