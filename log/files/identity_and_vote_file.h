/* SPDX-License-Identifier: Apache-2.0 */
/* Durable reading and writing of a node's small files (log/files/metadata_file_format.h), mainly
 * DIR/identity.
 *
 * DIR/identity holds the node's identity and its current term and vote (Raft thesis, section 3.8).
 * They share one file, so that neither can exist without the other. If the file is missing or
 * corrupted, the node does not open the ledger next to it, because it might vote twice in one term.
 *
 * A file holds two copies of its content. They are overwritten in place, so that a write needs no
 * free space.
 *
 * Invariants:
 * 1. The first copy is durable before the second one is written. If the first copy is intact, it is
 *    therefore the newest.
 * 2. Between writes both copies are equal, so corruption of one of them loses nothing.
 */
#ifndef KZ_FILES_IDENTITY_AND_VOTE_FILE_H
#define KZ_FILES_IDENTITY_AND_VOTE_FILE_H

#include "log/files/metadata_file_format.h"

/* Reads the content of the small file DIRECTORY/NAME. Errors: KZ_NOT_FOUND, KZ_CORRUPT, KZ_NEWER,
 * KZ_IO. */
enum kz_status kz_metadata_file_read(const char *directory, const char *name,
                                     uint8_t out_content[static KZ_CONTENT_SIZE],
                                     struct kz_error *error);

/* Writes CONTENT durably to DIRECTORY/NAME. After a crash or an error, the file holds either the
 * old or the new content.
 * Errors: KZ_IO, KZ_NO_SPACE (only if the file is missing or corrupted and must be created). */
enum kz_status kz_metadata_file_write(const char *directory, const char *name,
                                      const uint8_t content[static KZ_CONTENT_SIZE],
                                      struct kz_error *error);

/* These read and durably write DIRECTORY/identity, which holds the node's identity, term and vote.
 * Errors when reading: KZ_NOT_FOUND, KZ_CORRUPT, KZ_NEWER, KZ_IO. When writing: KZ_IO,
 * KZ_NO_SPACE. */
enum kz_status kz_identity_read(const char *directory, struct kz_identity *out_identity,
                                struct kz_vote *out_vote, struct kz_error *error);
enum kz_status kz_identity_write(const char *directory, const struct kz_identity *identity,
                                 const struct kz_vote *vote, struct kz_error *error);

/* Like kz_identity_read(), but returns zeros for a file that is missing or cannot be decoded. A
 * restore replaces such a file, but never an unreadable one. Errors: KZ_IO. */
enum kz_status kz_identity_read_or_blank(const char *directory, struct kz_identity *out_identity,
                                         struct kz_vote *out_vote, struct kz_error *error);

#endif
