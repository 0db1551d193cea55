/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the small files of a node (log/files/small_file.h), and above all DIR/identity:
 * who the node is, and what it promised in its present term. Both stand in one file, so that
 * neither is ever without the other. If the file is missing or damaged, a node does not open the
 * ledger beside it: it might vote twice in one term.
 *
 * A file is rewritten in place, so a full disk can not refuse the write.
 *
 * Invariants:
 * 1. The first copy is written and durable before the second one is touched. So the first is the
 *    newer one, if it is whole.
 * 2. Between writes both copies are equal: damage to one of them loses nothing. */
#ifndef KZ_FILES_NODE_FILES_H
#define KZ_FILES_NODE_FILES_H

#include "log/files/small_file.h"

/* Reads the content of the small file DIRECTORY/NAME. Errors: KZ_NOT_FOUND, KZ_CORRUPT, KZ_NEWER,
 * KZ_IO. */
enum kz_status kz_node_file_read(const char *directory, const char *name,
                                 uint8_t out_content[static KZ_CONTENT_SIZE],
                                 struct kz_error *error);

/* Makes CONTENT the durable content of DIRECTORY/NAME. After a crash, or an error, the file holds
 * the old or the new content. Errors: KZ_IO; KZ_NO_SPACE only when there is no file yet, or a
 * damaged one. */
enum kz_status kz_node_file_write(const char *directory, const char *name,
                                  const uint8_t content[static KZ_CONTENT_SIZE],
                                  struct kz_error *error);

/* The same for DIRECTORY/identity. Errors: as above. */
enum kz_status kz_identity_read(const char *directory, struct kz_identity *out_identity,
                                struct kz_vote *out_vote, struct kz_error *error);
enum kz_status kz_identity_write(const char *directory, const struct kz_identity *identity,
                                 const struct kz_vote *vote, struct kz_error *error);

#endif
