/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory table that lists, for each queue, its row numbers in the queue change index in
 * ascending order. */
#ifndef KZ_HISTORY_ROWS_BY_QUEUE_H
#define KZ_HISTORY_ROWS_BY_QUEUE_H

#include "statemachine/rules/machine.h"

struct kz_change_row_list {
    struct kz_queue_id queue; /* The queue. Territory 0 marks a free slot. */
    uint32_t count;
    uint32_t capacity;
    uint32_t *rows;
};

/* A hash table from a queue to its list of rows. A zeroed struct is an empty table. */
struct kz_change_rows {
    struct kz_change_row_list *items;
    uint32_t count;
    /* The number of slots: 0 or a power of two. At most half of them are used. */
    uint32_t capacity;
};

/* Appends ROW to the list of QUEUE in amortized constant time. ROW must be greater than all rows
 * added before. Aborts the process if memory runs out. */
void kz_change_rows_add(struct kz_change_rows *lists, struct kz_queue_id queue, uint32_t row);

/* Prefetches the memory that adding a row to each of the COUNT QUEUES will access. With the queues
 * of a whole country, that memory is rarely in the CPU cache. */
void kz_change_rows_prefetch(const struct kz_change_rows *lists, const struct kz_queue_id *queues,
                             uint32_t count);

/* Removes ROW and all later rows from every list. The cost is O(queues + rows). */
void kz_change_rows_cut(struct kz_change_rows *lists, uint32_t row);

/* Returns the list of QUEUE, or NULL if no row was ever added for the queue. The list is valid
 * until the table is next changed. */
const struct kz_change_row_list *kz_change_rows_find(const struct kz_change_rows *lists,
                                                     struct kz_queue_id queue);

void kz_change_rows_finish(struct kz_change_rows *lists);

#endif
