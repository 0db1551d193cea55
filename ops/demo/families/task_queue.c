/* SPDX-License-Identifier: Apache-2.0 */
/* The priority queue of tasks, implemented as a binary min-heap in an array that grows as
 * needed. */
#include "ops/demo/families/task_queue.h"

#include <stdlib.h>

static bool is_earlier(const struct task *a, const struct task *b)
{
    return a->due_ms != b->due_ms ? a->due_ms < b->due_ms : a->order < b->order;
}

static void swap(struct task *a, struct task *b)
{
    struct task saved = *a;
    *a = *b;
    *b = saved;
}

bool task_queue_add(struct task_queue *queue, struct task task)
{
    if (queue->count == queue->capacity) {
        uint32_t capacity = queue->capacity == 0 ? 1024 : 2 * queue->capacity;
        struct task *tasks = realloc(queue->tasks, capacity * sizeof *tasks);
        if (tasks == NULL) return false;
        queue->tasks = tasks;
        queue->capacity = capacity;
    }
    task.order = queue->next_order++;
    uint32_t i = queue->count++;
    queue->tasks[i] = task;
    while (i > 0 && is_earlier(&queue->tasks[i], &queue->tasks[(i - 1) / 2])) {
        swap(&queue->tasks[i], &queue->tasks[(i - 1) / 2]);
        i = (i - 1) / 2;
    }
    return true;
}

bool task_queue_take(struct task_queue *queue, uint64_t now_ms, struct task *out_task)
{
    if (queue->count == 0 || queue->tasks[0].due_ms > now_ms) return false;

    *out_task = queue->tasks[0];
    queue->tasks[0] = queue->tasks[--queue->count];
    for (uint32_t i = 0;;) {
        uint32_t least = i;
        for (uint32_t child = 2 * i + 1; child <= 2 * i + 2 && child < queue->count; child++) {
            if (is_earlier(&queue->tasks[child], &queue->tasks[least])) least = child;
        }
        if (least == i) return true;
        swap(&queue->tasks[i], &queue->tasks[least]);
        i = least;
    }
}

void task_queue_finish(struct task_queue *queue)
{
    free(queue->tasks);
    *queue = (struct task_queue){0};
}
