/* SPDX-License-Identifier: Apache-2.0 */
/* The term index, implemented as two sorted arrays. A term is found by binary search. */
#include "log/ledger/term_index.h"

#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/record.h"

#include <stdlib.h>

uint64_t kz_terms_find(const struct kz_term_run *runs, uint32_t count, uint64_t index)
{
    uint32_t begun_count = KZ_PARTITION_POINT(i, count, runs[i].first_index <= index);
    return begun_count == 0 ? 0 : runs[begun_count - 1].term;
}

void kz_term_index_finish(struct kz_term_index *term_index)
{
    free(term_index->runs);
    free(term_index->memberships);
    *term_index = (struct kz_term_index){0};
}

uint64_t kz_term_index_term(const struct kz_term_index *term_index, uint64_t index)
{
    return kz_terms_find(term_index->runs, term_index->run_count, index);
}

uint64_t kz_term_index_last_membership(const struct kz_term_index *term_index)
{
    uint32_t count = term_index->membership_count;
    return count == 0 ? 0 : term_index->memberships[count - 1];
}

bool kz_term_index_fits(const struct kz_term_index *term_index, uint64_t last_index)
{
    uint32_t count = term_index->run_count;
    if (kz_term_index_last_membership(term_index) > last_index) return false;
    return count == 0 ? last_index == 0 : term_index->runs[count - 1].first_index <= last_index;
}

void kz_term_index_add_run(struct kz_term_index *term_index, uint64_t first_index, uint64_t term)
{
    uint32_t count = term_index->run_count;
    KZ_ASSERT(count == 0 ? first_index == 1
                         : first_index > term_index->runs[count - 1].first_index);
    KZ_ASSERT(term > kz_term_index_term(term_index, first_index));
    term_index->runs = kz_alloc_reserve(term_index->runs, term_index->run_count,
                                        &term_index->run_capacity, sizeof *term_index->runs);
    term_index->runs[term_index->run_count++] = (struct kz_term_run){first_index, term};
}

void kz_term_index_add_membership(struct kz_term_index *term_index, uint64_t index)
{
    KZ_ASSERT(index > kz_term_index_last_membership(term_index));
    term_index->memberships =
        kz_alloc_reserve(term_index->memberships, term_index->membership_count,
                         &term_index->membership_capacity, sizeof *term_index->memberships);
    term_index->memberships[term_index->membership_count++] = index;
}

void kz_term_index_add(struct kz_term_index *term_index, const struct kz_batch *batch)
{
    uint64_t last_term = kz_term_index_term(term_index, batch->first_index);
    for (uint32_t i = 0; i < batch->count; i++) {
        uint32_t size = 0;
        uint64_t term = kz_batch_term(batch, i);
        if (term != last_term) kz_term_index_add_run(term_index, batch->first_index + i, term);
        if (kz_record_type(kz_batch_record(batch, i, &size)) == KZ_MEMBERSHIP)
            kz_term_index_add_membership(term_index, batch->first_index + i);
        last_term = term;
    }
}

void kz_term_index_drop_from(struct kz_term_index *term_index, uint64_t index)
{
    while (term_index->run_count > 0 &&
           term_index->runs[term_index->run_count - 1].first_index >= index) {
        term_index->run_count--;
    }
    while (term_index->membership_count > 0 &&
           term_index->memberships[term_index->membership_count - 1] >= index) {
        term_index->membership_count--;
    }
}
