/* SPDX-License-Identifier: Apache-2.0 */
#include "log/ledger/term_index.h"

#include "statemachine/base/memory.h"
#include "statemachine/record/record.h"

#include <stdlib.h>

uint64_t kz_terms_find(const struct kz_term_run *runs, uint32_t count, uint64_t index)
{
    uint32_t low = 0; /* runs before LOW begin at or before INDEX, those from HIGH on after it */
    uint32_t high = count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (runs[middle].first_index <= index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low == 0 ? 0 : runs[low - 1].term;
}

void kz_term_index_finish(struct kz_term_index *history)
{
    free(history->runs);
    free(history->memberships);
    *history = (struct kz_term_index){0};
}

uint64_t kz_term_index_term(const struct kz_term_index *history, uint64_t index)
{
    return kz_terms_find(history->runs, history->run_count, index);
}

void kz_term_index_add_run(struct kz_term_index *history, uint64_t first_index, uint64_t term)
{
    KZ_ASSERT(term > kz_term_index_term(history, first_index));
    history->runs = kz_memory_room(history->runs, history->run_count, &history->run_capacity,
                                   sizeof *history->runs);
    history->runs[history->run_count++] = (struct kz_term_run){first_index, term};
}

void kz_term_index_add_membership(struct kz_term_index *history, uint64_t index)
{
    history->memberships =
        kz_memory_room(history->memberships, history->membership_count,
                       &history->membership_capacity, sizeof *history->memberships);
    history->memberships[history->membership_count++] = index;
}

void kz_term_index_add(struct kz_term_index *history, const struct kz_batch *batch)
{
    uint64_t last_term = kz_term_index_term(history, batch->first_index);
    for (uint32_t i = 0; i < batch->count; i++) {
        uint32_t size = 0;
        uint64_t term = kz_batch_term(batch, i);
        if (term != last_term) kz_term_index_add_run(history, batch->first_index + i, term);
        if (kz_record_type(kz_batch_record(batch, i, &size)) == KZ_MEMBERSHIP)
            kz_term_index_add_membership(history, batch->first_index + i);
        last_term = term;
    }
}

void kz_term_index_drop_from(struct kz_term_index *history, uint64_t index)
{
    while (history->run_count > 0 && history->runs[history->run_count - 1].first_index >= index) {
        history->run_count--;
    }
    while (history->membership_count > 0 &&
           history->memberships[history->membership_count - 1] >= index) {
        history->membership_count--;
    }
}
