/* SPDX-License-Identifier: Apache-2.0 */
/* How far this node's ledger reaches, whether raft runs or the ledger is still being read. */
#ifndef KZ_LEDGER_EXTENT_H
#define KZ_LEDGER_EXTENT_H

#include "node/core/core.h"

uint64_t kz_extent_last(const struct kz_core *core);
/* Returns: the index up to which this node knows all entries to be committed. */
uint64_t kz_extent_committed(const struct kz_core *core);
/* Returns: the term of entry INDEX, be it damaged or not; 0 when there is no such entry. */
uint64_t kz_extent_term_at(const struct kz_core *core, uint64_t index);

#endif
