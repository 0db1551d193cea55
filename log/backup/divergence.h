/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the index at which two ledgers diverge, and counts the client commands that each received
 * afterwards.
 *
 * These counts help to decide which ledger to keep. Raft would prefer the ledger with the higher
 * term, but that can be wrong here. Suppose that the nodes were restored from old backups, and so
 * lost some entries. They then hold a new election, which raises their term. A copy that still has
 * the lost entries now has the lower term.
 */
#ifndef KZ_BACKUP_DIVERGENCE_H
#define KZ_BACKUP_DIVERGENCE_H

#include "log/log.h"

/* Finds the last index, up to LAST, at which both ledgers have the same entry. OUT_SHARED is 0 if
 * there is none. If an entry is corrupted, only the terms are compared.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_find(struct kz_log *one, struct kz_log *other, uint64_t last,
                                        uint64_t *out_shared, struct kz_error *error);

/* Counts the commands, which are the entries with a request id, after SHARED and up to LAST.
 * Corrupted entries are not counted. Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_count_commands(struct kz_log *log, uint64_t shared,
                                                  uint64_t last, uint64_t *out_count,
                                                  struct kz_error *error);

#endif
