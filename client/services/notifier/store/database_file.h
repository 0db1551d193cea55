/* SPDX-License-Identifier: Apache-2.0 */
/* The file DIR/addresses that holds the notifier's database: its creation, its migration from
 * version 1, and its verification when it is opened.
 *
 * Invariants:
 * 1. A new or migrated database is built in memory and then renamed into place. The file is
 *    therefore always complete, and an empty file is damage.
 * 2. Damaged data is never discarded without a copy. A file with a damaged structure is refused and
 *    left as it is. A file with damaged rows is copied to DIR/addresses.damaged-N before they are
 *    dropped.
 */
#ifndef KZ_NOTIFIER_STORE_DATABASE_FILE_H
#define KZ_NOTIFIER_STORE_DATABASE_FILE_H

#include "client/services/notifier/store/database.h"

/* Converts the SIZE BYTES of a version 1 file to rows of DATABASE, inside a transaction.
 * OUT_DAMAGED receives the number of damaged parts that were skipped. */
typedef enum kz_status kz_database_import_fn(struct kz_database *database, const uint8_t *bytes,
                                             size_t size, uint32_t *out_damaged,
                                             struct kz_error *error);

/* Opens and verifies the database in DIRECTORY, whose lock the caller holds. It creates a missing
 * database, and migrates a version 1 file with IMPORT. Close it with kz_database_disconnect().
 * Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_database_file_open(const char *directory, kz_database_import_fn *import,
                                     struct kz_database **out_database, struct kz_error *error);

/* Opens the database for reading, without changing any file. A notifier may be using it. A missing
 * or version 1 file is converted only in memory. Damaged rows are logged, and are not an error.
 * Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO. */
enum kz_status kz_database_file_read(const char *directory, kz_database_import_fn *import,
                                     struct kz_database **out_database, struct kz_error *error);

/* Returns the number of damaged copies in DIRECTORY that the operator has not removed yet. */
uint32_t kz_database_file_damaged_copies(const char *directory);

#endif
