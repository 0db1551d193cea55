/* SPDX-License-Identifier: Apache-2.0 */
/* Where two ledgers part, and what people wrote into each of them afterwards.
 *
 * Terms do not tell which is the better one. Nodes that were put back from backups elect a leader,
 * so they have a higher term than a copy that has the lost day. */
#ifndef KZ_PARTING_H
#define KZ_PARTING_H

#include "log/log.h"

/* Returns: the last index, up to LAST, at which both have the same entry; 0: none. A damaged entry
 * counts by its term. */
uint64_t kz_parting_find(struct kz_log *one, struct kz_log *other, uint64_t last);

/* Returns: how many of the entries after SHARED, up to LAST, are commands: they have a request id.
 * Damaged entries are not counted. */
uint64_t kz_parting_count_commands(struct kz_log *log, uint64_t shared, uint64_t last);

#endif
