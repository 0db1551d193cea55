/* SPDX-License-Identifier: Apache-2.0 */
/* The lists of each queue's rows, kept in a hash table with linear probing. */
#include "client/replay/history/rows_by_queue.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/containers/hash_index.h"

#include <stdlib.h>

static uint64_t key_of(struct kz_queue_id queue)
{
    return queue.territory | (uint64_t)queue.birth_year << 32 | (uint64_t)queue.kind << 48;
}

/* Returns the slot at which the search for KEY begins. A start calls this for every row, so it uses
 * Fibonacci hashing, which is cheaper than a checksum. */
static uint32_t home_slot(const struct kz_change_rows *lists, uint64_t key)
{
    return (uint32_t)((key * UINT64_C(0x9e3779b97f4a7c15) >> 32) * lists->capacity >> 32);
}

/* Returns the slot of QUEUE, or the free slot in which it would be inserted. */
static inline struct kz_change_row_list *find_slot(const struct kz_change_rows *lists,
                                                   struct kz_queue_id queue)
{
    uint64_t key = key_of(queue);
    uint32_t slot = home_slot(lists, key);
    while (key_of(lists->items[slot].queue) != key && lists->items[slot].queue.territory != 0)
        slot = (slot + 1) & (lists->capacity - 1);
    return &lists->items[slot];
}

static void grow(struct kz_change_rows *lists)
{
    struct kz_change_rows larger = {.count = lists->count,
                                    .capacity = lists->capacity == 0 ? 64 : 2 * lists->capacity};
    larger.items = calloc(larger.capacity, sizeof *larger.items);
    KZ_ASSERT(larger.items != NULL);
    for (uint32_t i = 0; i < lists->capacity; i++) {
        const struct kz_change_row_list *list = &lists->items[i];
        if (list->queue.territory != 0) *find_slot(&larger, list->queue) = *list;
    }
    free(lists->items);
    *lists = larger;
}

void kz_change_rows_add(struct kz_change_rows *lists, struct kz_queue_id queue, uint32_t row)
{
    KZ_ASSERT(queue.territory != 0);
    if (2 * lists->count >= lists->capacity) grow(lists);
    struct kz_change_row_list *list = find_slot(lists, queue);
    if (list->queue.territory == 0) {
        list->queue = queue;
        lists->count++;
    }
    list->rows = kz_alloc_reserve(list->rows, list->count, &list->capacity, sizeof *list->rows);
    KZ_ASSERT(list->count == 0 || list->rows[list->count - 1] < row);
    list->rows[list->count++] = row;
}

void kz_change_rows_prefetch(const struct kz_change_rows *lists, const struct kz_queue_id *queues,
                             uint32_t count)
{
    if (lists->capacity == 0) return;
    /* The second pass reads the slots that the first one has requested. */
    for (uint32_t i = 0; i < count; i++)
        kz_prefetch(&lists->items[home_slot(lists, key_of(queues[i]))]);
    for (uint32_t i = 0; i < count; i++) {
        const struct kz_change_row_list *list = find_slot(lists, queues[i]);
        if (list->rows != NULL) kz_prefetch(list->rows + list->count);
    }
}

void kz_change_rows_cut(struct kz_change_rows *lists, uint32_t row)
{
    for (uint32_t i = 0; i < lists->capacity; i++) {
        struct kz_change_row_list *list = &lists->items[i];
        while (list->count > 0 && list->rows[list->count - 1] >= row)
            list->count--;
    }
}

const struct kz_change_row_list *kz_change_rows_find(const struct kz_change_rows *lists,
                                                     struct kz_queue_id queue)
{
    if (lists->capacity == 0 || queue.territory == 0) return NULL;
    const struct kz_change_row_list *list = find_slot(lists, queue);
    return list->queue.territory == 0 ? NULL : list;
}

void kz_change_rows_finish(struct kz_change_rows *lists)
{
    for (uint32_t i = 0; i < lists->capacity; i++)
        free(lists->items[i].rows);
    free(lists->items);
    *lists = (struct kz_change_rows){0};
}
