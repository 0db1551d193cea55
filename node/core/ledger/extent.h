/* SPDX-License-Identifier: Apache-2.0 */
/* Queries about the extent of this node's ledger: its last index, its commit index and its terms.
 * They work both while Raft runs and during the startup replay. */
#ifndef KZ_LEDGER_EXTENT_H
#define KZ_LEDGER_EXTENT_H

#include "node/core/core.h"

uint64_t kz_extent_last(const struct kz_core *core);
/* Returns the highest index that this node knows to be committed. */
uint64_t kz_extent_committed(const struct kz_core *core);
/* Returns the term of entry INDEX, even if the entry is corrupted, or 0 if there is no such
 * entry. */
uint64_t kz_extent_term_at(const struct kz_core *core, uint64_t index);

#endif
