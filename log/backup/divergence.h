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

/* Finds the last index, up to LAST, at which both ledgers have the same entry. OUT_SHARED receives
 * that index, or 0 if there is none. If an entry is corrupted in either ledger, the two entries
 * count as the same if their Raft terms are equal.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_find(struct kz_log *one, struct kz_log *other, uint64_t last,
                                        uint64_t *out_shared, struct kz_error *error);

/* Counts the client commands among the entries SHARED + 1 to LAST of LOG. An entry is a command if
 * it has a request id. Corrupted entries are not counted. Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_count_commands(struct kz_log *log, uint64_t shared,
                                                  uint64_t last, uint64_t *out_count,
                                                  struct kz_error *error);

#endif
