/* SPDX-License-Identifier: Apache-2.0 */
/* For each queue the numbers of its rows in a trail, in their order. */
#ifndef KZ_HISTORY_CHANGE_INDEX_ROWS_H
#define KZ_HISTORY_CHANGE_INDEX_ROWS_H

#include "statemachine/rules/machine.h"

struct kz_list {
    struct kz_queue_id queue; /* territory 0: the place is free */
    uint32_t count;
    uint32_t capacity;
    uint32_t *rows;
};

/* A hash table. Zero is an empty one. */
struct kz_change_rows {
    struct kz_list *items;
    uint32_t count;
    uint32_t capacity; /* a power of two, and at most half of it is used; or 0 */
};

/* Adds ROW, which is above all before it. Without memory it ends the process. O(1). */
void kz_change_rows_add(struct kz_change_rows *lists, struct kz_queue_id queue, uint32_t row);

/* Removes the rows from ROW on. O(queues + rows). */
void kz_change_rows_cut(struct kz_change_rows *lists, uint32_t row);

/* Returns: the list of QUEUE, valid until the next change; NULL if nothing ever happened there. */
const struct kz_list *kz_change_rows_find(const struct kz_change_rows *lists,
                                          struct kz_queue_id queue);

void kz_change_rows_finish(struct kz_change_rows *lists);

#endif
