/* SPDX-License-Identifier: Apache-2.0 */
/* The list of callbacks that wait for an entry, implemented as an unordered array. */
#include "client/replay/mirror/index_waits.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

void kz_index_waits_add(struct kz_index_waits *waits, struct kz_index_wait wait)
{
    waits->items =
        kz_alloc_reserve(waits->items, waits->count, &waits->capacity, sizeof *waits->items);
    waits->items[waits->count++] = wait;
}

void kz_index_waits_complete(struct kz_index_waits *waits, uint64_t applied)
{
    for (uint32_t i = 0; i < waits->count;) {
        if (waits->items[i].index > applied) {
            i++;
            continue;
        }
        struct kz_index_wait wait = waits->items[i];
        waits->items[i] = waits->items[--waits->count];
        wait.callback(wait.data);
        i = 0;
    }
}

void kz_index_waits_cancel(struct kz_index_waits *waits, const void *data)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < waits->count; i++) {
        if (waits->items[i].data != data) waits->items[kept++] = waits->items[i];
    }
    waits->count = kept;
}

void kz_index_waits_finish(struct kz_index_waits *waits)
{
    free(waits->items);
    *waits = (struct kz_index_waits){0};
}
