/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the index at which two ledgers diverge, and counts the client commands that each received
 * afterwards.
 *
 * Comparing Raft terms does not show which ledger should be kept. Nodes that were restored from old
 * backups hold a new election, so their term is higher than that of a copy that still has the lost
 * entries.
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
