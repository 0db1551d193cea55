/* SPDX-License-Identifier: Apache-2.0 */
/* One entry after the other goes through the machine. */
#ifndef KZ_LEDGER_APPLY_H
#define KZ_LEDGER_APPLY_H

#include "node/core/core.h"

#define KZ_AHEAD 16 /* entries that are decoded before the first of them is applied */

/* Decodes entries FROM … TO − 1 of BATCH, KZ_AHEAD at most, and has the memory prefetched that they
 * will touch. Returns: how many; 0 when the node halted. */
uint32_t kz_apply_decode(struct kz_core *core, const struct kz_batch *batch, uint32_t from,
                         uint32_t to, struct kz_entry out_entries[static KZ_AHEAD]);
/* Applies ENTRY as entry INDEX of TERM. Returns: false when the node halted. */
bool kz_apply_entry(struct kz_core *core, uint64_t index, uint64_t term,
                    const struct kz_entry *entry, struct kz_outcome *out_outcome);

#endif
