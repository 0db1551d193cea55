/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory index of the whole ledger's Raft terms and `membership` entries, so that a node can
 * look them up without reading the disk. If memory runs out, the process exits, which loses no
 * acknowledged data. */
#ifndef KZ_LEDGER_TERM_INDEX_H
#define KZ_LEDGER_TERM_INDEX_H

#include "log/log.h"

/* A zero-initialized index describes an empty ledger. */
struct kz_term_index {
    struct kz_term_run *runs;
    uint64_t *memberships;
    uint32_t run_count;
    uint32_t run_capacity;
    uint32_t membership_count;
    uint32_t membership_capacity;
};

void kz_term_index_finish(struct kz_term_index *term_index);

/* These three functions extend TERM_INDEX. The first adds a Raft TERM that begins at FIRST_INDEX.
 * The second adds the `membership` entry at INDEX. The third adds all new terms and `membership`
 * entries that BATCH contains. */
void kz_term_index_add_run(struct kz_term_index *term_index, uint64_t first_index, uint64_t term);
void kz_term_index_add_membership(struct kz_term_index *term_index, uint64_t index);
void kz_term_index_add(struct kz_term_index *term_index, const struct kz_batch *batch);

/* Forgets the terms that begin at or after INDEX, and the `membership` entries from INDEX on. This
 * only lowers the arrays' element counts, and leaves their memory untouched. */
void kz_term_index_drop_from(struct kz_term_index *term_index, uint64_t index);

/* Returns the term of entry INDEX, or 0 for index 0. For an index after the last entry, it returns
 * the last term. */
uint64_t kz_term_index_term(const struct kz_term_index *term_index, uint64_t index);

/* Returns the index of the last `membership` entry, or 0 if there is none. */
uint64_t kz_term_index_last_membership(const struct kz_term_index *term_index);

/* Returns true if every entry up to LAST_INDEX has a term, and nothing refers to a later entry. */
bool kz_term_index_fits(const struct kz_term_index *term_index, uint64_t last_index);

#endif
