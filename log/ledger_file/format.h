/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger file, a whole ledger in one file for auditors. It consists of a header and one block
 * for each 256 entries. Only the last block may have fewer, and nothing follows it.
 *
 *   PART    OFFSET  SIZE  FIELD
 *   header       0     8  "KEZEKLGR"
 *                8     4  version: 1
 *               12     4  n, the size of the witnessed note, or 0 if there is none
 *               16     8  the number of entries, at least 1
 *               24     8  the number of leading entries that have a stored result
 *               32     n  the witnessed note
 *           32 + n    32  the SHA-256 of all earlier bytes
 *   block        0     4  b, the size of the bundle
 *                4     b  an entry bundle (log/tlog_tiles.h)
 *            4 + b     r  one byte for each of its entries that has a stored result
 *        4 + b + r    32  the SHA-256 of the preceding checksum and the block's other bytes
 *
 * The checksums only distinguish damage from forgery, because anybody can compute them. They are
 * SHA-256 because browsers write this format too, and provide that function.
 */
#ifndef KZ_LEDGER_FILE_FORMAT_H
#define KZ_LEDGER_FILE_FORMAT_H

#include "log/merkle/sha256.h"
#include "log/tlog_tiles.h"

#define KZ_LEDGER_FILE_MAGIC         "KEZEKLGR"
#define KZ_LEDGER_FILE_MAGIC_SIZE    8
#define KZ_LEDGER_FILE_VERSION       1
#define KZ_LEDGER_FILE_VERSION_MAX   255 /* A greater number is damage, not a newer format. */
#define KZ_LEDGER_FILE_HEADER_SIZE   32
#define KZ_LEDGER_FILE_NOTE_SIZE_MAX 16384
/* The size of the largest block with the checksum that precedes it. */
#define KZ_LEDGER_FILE_BUFFER_SIZE \
    (KZ_SHA256_SIZE + 4 + KZ_BUNDLE_SIZE_MAX + KZ_TILE_WIDTH + KZ_SHA256_SIZE)

struct kz_ledger_file_header {
    uint64_t entry_count;
    uint64_t result_count;
    const char *note; /* It is not terminated by a NUL. */
    uint32_t note_size;
};

/* Returns how many of the entries 1 to LAST are in BLOCK, which is counted from 0. */
uint32_t kz_ledger_file_count_in(uint64_t block, uint64_t last);

struct kz_bundle_record {
    const uint8_t *bytes;
    uint32_t size;
};

/* Finds the records in the SIZE bytes of BUNDLE. Returns false unless there are exactly COUNT, and
 * each has a size that a record can have. */
bool kz_ledger_file_split(const uint8_t *bundle, size_t size, uint32_t count,
                          struct kz_bundle_record out_records[static KZ_TILE_WIDTH]);

#endif
