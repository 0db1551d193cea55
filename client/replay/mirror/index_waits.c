/* SPDX-License-Identifier: Apache-2.0 */
/* The list of callbacks that wait for an entry, as an array in the order of addition. A wait
 * that has ended has no callback, and keeps its slot until no loop over the array is running. */
#include "client/replay/mirror/index_waits.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

void kz_index_waits_add(struct kz_index_waits *waits, struct kz_index_wait wait)
{
    waits->items =
        kz_alloc_reserve(waits->items, waits->count, &waits->capacity, sizeof *waits->items);
    waits->items[waits->count++] = wait;
}

static void remove_ended(struct kz_index_waits *waits)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < waits->count; i++) {
        if (waits->items[i].callback != NULL) waits->items[kept++] = waits->items[i];
    }
    waits->count = kept;
}

void kz_index_waits_complete(struct kz_index_waits *waits, uint64_t applied)
{
    waits->is_completing = true;
    for (uint32_t i = 0; i < waits->count; i++) {
        const struct kz_index_wait wait = waits->items[i];
        if (wait.callback == NULL || wait.index > applied) continue;
        waits->items[i].callback = NULL;
        wait.callback(wait.data);
    }
    waits->is_completing = false;
    remove_ended(waits);
}

void kz_index_waits_cancel(struct kz_index_waits *waits, const void *data)
{
    for (uint32_t i = 0; i < waits->count; i++) {
        if (waits->items[i].data == data) waits->items[i].callback = NULL;
    }
    if (!waits->is_completing) remove_ended(waits);
}

void kz_index_waits_finish(struct kz_index_waits *waits)
{
    free(waits->items);
    *waits = (struct kz_index_waits){0};
}
