/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the positions that children had in a queue on a past date, by replaying the queue's
 * recorded changes (struct kz_step).
 *
 * The waiting children are divided into sets. There is one set for each category (level of
 * priority), and one for the children who must be offered a place first. A child's position follows
 * from its rank in its set, by date of application. Each set has a Fenwick tree (an array of prefix
 * sums) over all children, which gives that rank in O(log n) time.
 */
#include "client/services/gateway/api/state/past_position_cache.h"

#include "client/services/gateway/views/base/queue_map.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <stdlib.h>

/* The past position of a child who was in another queue on the past date, or has since arrived
 * through a bulk operation. Only the child's own history determines that position. */
#define UNKNOWN UINT32_MAX

struct child {
    int64_t applied_at;
    uint32_t application;
    /* The waiting children are divided into sets, mostly by category (level of priority). This is
     * the child's set after the changes replayed so far, or KZ_NOT_WAITING if it is in none. */
    uint32_t set;
    struct kz_past_position past;
};

struct queue {
    struct kz_queue_id id;
    int32_t today; /* The date on which the positions were computed. */
    /* The index of the last applied ledger entry when the positions were computed. */
    uint64_t applied_index;
    struct child *children; /* The children, sorted by date of application. */
    uint32_t count;
};

struct kz_past_positions {
    struct kz_queue_map queues; /* Of struct queue. */
};

struct kz_past_positions *kz_past_positions_create(void)
{
    struct kz_past_positions *cache = kz_allocator_system.allocate(NULL, sizeof *cache);
    kz_queue_map_init(&cache->queues, sizeof(struct queue));
    return cache;
}

static void finish_queue(void *record)
{
    struct queue *queue = record;
    free(queue->children);
}

void kz_past_positions_destroy(struct kz_past_positions *cache)
{
    kz_queue_map_finish(&cache->queues, finish_queue);
    free(cache);
}

/* ---- Collecting the children of a queue ---- */

static int compare(const void *a, const void *b)
{
    const struct child *one = a;
    const struct child *other = b;
    if (one->applied_at != other->applied_at) return one->applied_at < other->applied_at ? -1 : 1;
    return (one->application > other->application) - (one->application < other->application);
}

static struct child *find_child(const struct queue *queue, int64_t applied_at, uint64_t application)
{
    const struct child key = {.applied_at = applied_at, .application = (uint32_t)application};
    return bsearch(&key, queue->children, queue->count, sizeof key, compare);
}

static bool is_arrival(const struct kz_step *step)
{
    return step->application != 0 && step->state_before == KZ_NOT_HERE;
}

static void collect(struct queue *queue, struct kz_queue_history steps)
{
    struct child *children =
        kz_allocator_system.allocate(NULL, (steps.count + 1) * sizeof *queue->children);
    uint32_t found = 0;

    for (uint32_t i = 0; i < steps.count; i++) {
        const struct kz_step *step = kz_queue_history_at(steps, i);
        if (!is_arrival(step)) continue;
        children[found++] = (struct child){.applied_at = step->applied_at,
                                           .application = step->application,
                                           .set = KZ_NOT_WAITING};
    }
    qsort(children, found, sizeof *children, compare);
    queue->count = 0;
    for (uint32_t i = 0; i < found; i++) /* Keep each child once, even if it rejoined. */
        if (i == 0 || compare(&children[i - 1], &children[i]) != 0)
            children[queue->count++] = children[i];
    free(queue->children);
    queue->children = children;
}

/* ---- Replaying the queue's recorded changes ---- */

struct replay {
    struct queue *queue;
    struct kz_calling calling;
    /* One Fenwick tree for each set of waiting children, which counts the set's members.
     * `sums[i][set]` is node i of the tree for `set`, and i starts at 1. */
    uint32_t (*sums)[KZ_WAITING_SETS];
};

static void count_child(struct replay *replay, const struct child *child, uint32_t by)
{
    if (child->set == KZ_NOT_WAITING) return;
    replay->calling.waiting[child->set] += by;
    for (size_t i = (size_t)(child - replay->queue->children) + 1; i <= replay->queue->count;
         i += i & -i)
        replay->sums[i][child->set] += by;
}

static struct child *apply_step(struct replay *replay, const struct kz_step *step)
{
    replay->calling.cycle = step->cycle;
    replay->calling.first_priority = step->first_priority;
    replay->calling.general = step->general;
    if (step->application == 0) return NULL;
    struct child *child = find_child(replay->queue, step->applied_at, step->application);
    KZ_ASSERT(child != NULL);
    /* Move the child from its old set to its new one. The counts are unsigned, so adding UINT32_MAX
     * subtracts 1. */
    count_child(replay, child, UINT32_MAX);
    child->set = step->set_after;
    count_child(replay, child, 1);
    return child;
}

static void record_position(const struct replay *replay, struct child *child, int32_t date)
{
    uint32_t rank = 0;

    child->past = (struct kz_past_position){.date = date};
    if (child->set == KZ_NOT_WAITING) return;
    for (size_t i = (size_t)(child - replay->queue->children); i > 0; i -= i & -i)
        rank += replay->sums[i][child->set];
    child->past.position = kz_calling_position(&replay->calling, child->set, rank);
}

static int32_t date_of(const struct kz_step *step)
{
    int32_t minutes;
    return kz_date_at(step->time, step->utc_offset_minutes, &minutes);
}

static void compute_positions(struct queue *queue, struct kz_queue_history steps)
{
    int32_t then = queue->today - KZ_PAST_DAYS;
    struct replay replay = {.queue = queue};
    uint32_t i = 0;

    collect(queue, steps);
    replay.sums = kz_allocator_system.allocate(NULL, (queue->count + 1) * sizeof *replay.sums);
    for (; i < steps.count && date_of(kz_queue_history_at(steps, i)) < then; i++)
        (void)apply_step(&replay, kz_queue_history_at(steps, i));
    for (uint32_t slot = 0; slot < queue->count; slot++)
        record_position(&replay, &queue->children[slot], then);
    for (; i < steps.count; i++) {
        const struct kz_step *step = kz_queue_history_at(steps, i);
        struct child *child = apply_step(&replay, step);
        if (!is_arrival(step)) continue;
        record_position(&replay, child, date_of(step));
        if (step->type != KZ_APPLICATION || step->operation != KZ_OPERATION_ORDINARY)
            child->past.position = UNKNOWN;
    }
    free(replay.sums);
}

/* ---- Lookups ---- */

bool kz_past_positions_find(struct kz_past_positions *cache, struct kz_mirror *mirror,
                            const struct kz_application_view *application, int32_t today,
                            struct kz_past_position *out_past)
{
    struct queue *queue = kz_queue_map_find_or_add(&cache->queues, application->queue);

    if (queue->today != today) {
        const struct kz_queue_history steps =
            kz_change_index_history(kz_mirror_changes(mirror), application->queue);
        queue->today = today;
        queue->applied_index = kz_mirror_applied(mirror);
        compute_positions(queue, steps);
    }
    if (application->number >
        queue->applied_index) { /* It is newer than today's cached positions. */
        *out_past = (struct kz_past_position){.date = today};
        return true;
    }
    const struct child *child = find_child(queue, application->applied_at, application->number);
    if (child == NULL || child->past.position == UNKNOWN) return false;
    *out_past = child->past;
    return true;
}

void kz_past_positions_store(struct kz_past_positions *cache,
                             const struct kz_application_view *application,
                             struct kz_past_position past)
{
    const struct queue *queue = kz_queue_map_find_or_add(&cache->queues, application->queue);
    struct child *child = find_child(queue, application->applied_at, application->number);

    if (child != NULL) child->past = past;
}
