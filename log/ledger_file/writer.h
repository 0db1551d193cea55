/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a ledger file (format.h) from any source of entry bundles. */
#ifndef KZ_LEDGER_FILE_WRITER_H
#define KZ_LEDGER_FILE_WRITER_H

#include "log/ledger_file/format.h"

/* A block that the writer asks its source for. */
struct kz_ledger_file_block {
    struct kz_tile tile;
    uint32_t result_count;
    /* The source provides the following. The buffer has KZ_BUNDLE_SIZE_MAX bytes. */
    uint8_t *bundle;
    size_t bundle_size;
    uint8_t results[KZ_TILE_WIDTH];
};

typedef enum kz_status (*kz_ledger_file_source)(void *context, struct kz_ledger_file_block *block,
                                                struct kz_error *error);

/* Lets a caller fail before it prepares a source. Errors: KZ_USAGE (PATH exists). */
enum kz_status kz_ledger_file_check_new(const char *path, struct kz_error *error);

/* Writes the file that HEADER describes, and calls SOURCE for each block in order. The file is
 * readable only by its owner, and becomes PATH only when it is complete and durable. Until then it
 * is named PATH.part, which the next attempt reuses.
 * Errors: KZ_CORRUPT (a bundle is malformed), KZ_USAGE (PATH exists), KZ_LOCKED
 * (another process writes it), KZ_NOT_FOUND, KZ_IO, KZ_NO_SPACE, and those of SOURCE. */
enum kz_status kz_ledger_file_write(const char *path, const struct kz_ledger_file_header *header,
                                    kz_ledger_file_source source, void *context,
                                    struct kz_error *error);

#endif
