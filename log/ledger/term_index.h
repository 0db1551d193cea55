/* SPDX-License-Identifier: Apache-2.0 */
/* What a node asks about the whole ledger without reading it, in memory: the terms, and which
 * entries are memberships. Without memory the process ends: a restart loses nothing. */
#ifndef KZ_LEDGER_TERM_INDEX_H
#define KZ_LEDGER_TERM_INDEX_H

#include "log/log.h"

/* All zero: of an empty ledger. */
struct kz_term_index {
    struct kz_term_run *runs;
    uint64_t *memberships;
    uint32_t run_count;
    uint32_t run_capacity;
    uint32_t membership_count;
    uint32_t membership_capacity;
};

void kz_term_index_finish(struct kz_term_index *history);

/* Add a run, a membership, or all that BATCH has of them, behind the last ones. */
void kz_term_index_add_run(struct kz_term_index *history, uint64_t first_index, uint64_t term);
void kz_term_index_add_membership(struct kz_term_index *history, uint64_t index);
void kz_term_index_add(struct kz_term_index *history, const struct kz_batch *batch);

/* Forgets everything from INDEX on. Only the counts change. */
void kz_term_index_drop_from(struct kz_term_index *history, uint64_t index);

/* Returns: the term of entry INDEX; 0 for index 0. Behind the last entry it is the last term. */
uint64_t kz_term_index_term(const struct kz_term_index *history, uint64_t index);

#endif
