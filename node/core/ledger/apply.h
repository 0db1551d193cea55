/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes committed entries and applies them to the state machine, one after another. */
#ifndef KZ_LEDGER_APPLY_H
#define KZ_LEDGER_APPLY_H

#include "node/core/core.h"

/* The most entries that are decoded ahead before the first of them is applied. */
#define KZ_DECODE_AHEAD 16

/* Decodes entries FROM … TO − 1 of BATCH, but at most KZ_DECODE_AHEAD, and prefetches the memory
 * that they will touch. Returns the number of entries decoded, or 0 if the node has halted. */
uint32_t kz_apply_decode(struct kz_core *core, const struct kz_batch *batch, uint32_t from,
                         uint32_t to, struct kz_entry out_entries[static KZ_DECODE_AHEAD]);
/* Applies ENTRY, which has INDEX and TERM, to the state machine. Returns false if the node has
 * halted. */
bool kz_apply_entry(struct kz_core *core, uint64_t index, uint64_t term,
                    const struct kz_entry *entry, struct kz_outcome *out_outcome);

#endif
