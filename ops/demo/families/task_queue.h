/* SPDX-License-Identifier: Apache-2.0 */
/* A priority queue of the simulated families' tasks, ordered by due time. Tasks with the same due
 * time are taken in the order in which they were added. */
#ifndef KZ_TASK_QUEUE_H
#define KZ_TASK_QUEUE_H

#include <stdint.h>

struct task {
    uint64_t due_ms;
    uint64_t order;
    uint64_t application;
    uint8_t kind;
    uint8_t tries_left;
};

struct task_queue {
    struct task *tasks;
    uint32_t count;
    uint32_t capacity;
    uint64_t next_order;
};

/* Adds TASK to the queue. Returns false if memory runs out. */
bool task_queue_add(struct task_queue *queue, struct task task);

/* Removes the earliest task and stores it in OUT_TASK, if it is due at NOW_MS. Returns false if no
 * task is due. */
bool task_queue_take(struct task_queue *queue, uint64_t now_ms, struct task *out_task);

void task_queue_finish(struct task_queue *queue);

#endif
