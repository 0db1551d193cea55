/* SPDX-License-Identifier: Apache-2.0 */
/* Where two ledgers part, and what people wrote into each of them afterwards.
 *
 * Terms do not tell which is the better one. Nodes that were put back from backups elect a leader,
 * so they have a higher term than a copy that has the lost day. */
#ifndef KZ_BACKUP_DIVERGENCE_H
#define KZ_BACKUP_DIVERGENCE_H

#include "log/log.h"

/* Finds the last index, up to LAST, at which both have the same entry; 0: none. A damaged entry
 * counts by its term. Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_find(struct kz_log *one, struct kz_log *other, uint64_t last,
                                        uint64_t *out_shared, struct kz_error *error);

/* Counts the entries after SHARED, up to LAST, that are commands: they have a request id. Damaged
 * entries are not counted. Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_divergence_point_count_commands(struct kz_log *log, uint64_t shared,
                                                  uint64_t last, uint64_t *out_count,
                                                  struct kz_error *error);

#endif
