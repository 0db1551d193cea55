/* SPDX-License-Identifier: Apache-2.0 */
/* Validates the meta pages, which are the first two pages of an LMDB data file (format 1), before
 * LMDB opens the file. LMDB trusts them, and one flipped bit there can roll back a whole
 * transaction.
 *
 * The second page begins at the page size. These fields of each page are used:
 *
 *   OFFSET SIZE FIELD
 *        0    8 page number
 *       10    2 flags of the page: 8, a meta page
 *       16    4 magic number: 0xBEEFC0DE
 *       20    4 version: 1
 *       24    8 address of a fixed map: 0
 *       40    4 page size
 *       44    2 flags of the environment: 8
 *       46    2 depth of the tree of free pages
 *       80    8 root of that tree, or 2^64 − 1 if it is empty
 *       92    2 flags of the tree of tables: 0
 *       94    2 depth of that tree
 *      128    8 root of that tree, or 2^64 − 1 if it is empty
 *      136    8 last page in use
 *      144    8 transaction number
 *
 * Transaction t writes page t mod 2, so the other page holds transaction t − 1.
 */
#ifndef KZ_STORE_META_PAGE_VALIDATION_H
#define KZ_STORE_META_PAGE_VALIDATION_H

#include "statemachine/base/status.h"

/* Validates the meta pages of the data file PATH. Errors: KZ_MALFORMED (it is not an LMDB file),
 * KZ_CORRUPT, KZ_IO. */
enum kz_status kz_meta_pages_check(const char *path, struct kz_error *error);

#endif
