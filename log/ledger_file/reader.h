/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a ledger file (format.h). It needs neither LMDB nor threads, so a browser can run it.
 *
 * Invariant: every read returns the bytes that the file had when it was opened, or fails.
 */
#ifndef KZ_LEDGER_FILE_READER_H
#define KZ_LEDGER_FILE_READER_H

#include "log/ledger_file/format.h"

struct kz_ledger_file;

/* Opens the file at PATH, which must outlive it, and checks all its checksums.
 * Errors: KZ_MALFORMED (it is not a ledger file), KZ_NEWER, KZ_MISMATCH (it is truncated),
 * KZ_CORRUPT, KZ_NOT_FOUND, KZ_IO. */
enum kz_status kz_ledger_file_open(const char *path, struct kz_ledger_file **out_file,
                                   struct kz_error *error);
void kz_ledger_file_close(struct kz_ledger_file *file); /* FILE may be NULL. */

const struct kz_ledger_file_header *kz_ledger_file_describe(const struct kz_ledger_file *file);

/* These functions have the contracts of their namesakes in log/log.h, and any thread may call
 * them. The file has no Raft terms, so every entry gets the term 1. */
const uint64_t *kz_ledger_file_memberships(const struct kz_ledger_file *file, uint32_t *out_count);
enum kz_status kz_ledger_file_read(const struct kz_ledger_file *file, uint64_t first,
                                   uint32_t count_max, size_t size_max, struct kz_batch **out_batch,
                                   struct kz_error *error);
enum kz_status kz_ledger_file_read_results(const struct kz_ledger_file *file, uint64_t first,
                                           uint32_t count, uint8_t *out, struct kz_error *error);

#endif
