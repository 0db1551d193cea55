/* SPDX-License-Identifier: Apache-2.0 */
#include "client/snapshot/parting.h"

#include <string.h>

static uint64_t term_at(const struct kz_log *log, uint64_t index)
{
    uint32_t count = 0;
    const struct kz_term_run *runs = kz_log_term_runs(log, &count);
    return kz_terms_find(runs, count, index);
}

/* Returns: entry INDEX, to be released; NULL if it can not be read. */
static struct kz_batch *read_one(struct kz_log *log, uint64_t index)
{
    struct kz_batch *batch = NULL;
    return kz_log_read(log, index, 1, SIZE_MAX, &batch, NULL) == KZ_OK ? batch : NULL;
}

static bool is_shared(struct kz_log *one, struct kz_log *other, uint64_t index)
{
    struct kz_batch *a = read_one(one, index);
    struct kz_batch *b = read_one(other, index);
    bool is_same = term_at(one, index) == term_at(other, index);
    if (is_same && a != NULL && b != NULL)
        is_same = a->size == b->size && memcmp(a->bytes, b->bytes, a->size) == 0;
    kz_batch_release(a);
    kz_batch_release(b);
    return is_same;
}

/* Ledgers that parted never meet again, as each entry has its time. So halving finds the place. */
uint64_t kz_parting_find(struct kz_log *one, struct kz_log *other, uint64_t last)
{
    uint64_t shared = 0;
    while (shared < last) {
        uint64_t middle = last - (last - shared) / 2;
        if (is_shared(one, other, middle))
            shared = middle;
        else
            last = middle - 1;
    }
    return shared;
}

uint64_t kz_parting_count_commands(struct kz_log *log, uint64_t shared, uint64_t last)
{
    uint64_t count = 0;
    for (uint64_t index = shared + 1; index <= last; index++) {
        uint32_t size = 0;
        struct kz_batch *entry = read_one(log, index);
        if (entry != NULL)
            count += kz_has_request(kz_record_request(kz_batch_record(entry, 0, &size)));
        kz_batch_release(entry);
    }
    return count;
}
