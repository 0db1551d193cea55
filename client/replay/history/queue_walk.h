/* SPDX-License-Identifier: Apache-2.0 */
/* A walk through the history of one queue, which tracks the state and the wishes of each of its
 * applications. It reads only the queue change index, and holds no pointer into it, so it can be
 * paused while the index grows. It needs about 80 bytes for each application. */
#ifndef KZ_HISTORY_QUEUE_WALK_H
#define KZ_HISTORY_QUEUE_WALK_H

#include "client/replay/explain/application_map.h"
#include "client/replay/history/change_index.h"

/* An application as of the steps that were walked. */
struct kz_queue_member {
    int64_t applied_at;
    uint32_t wishes[KZ_WISHES_MAX]; /* Unused elements are 0. A mover's wishes are not tracked. */
    uint32_t referred_to;           /* The kindergarten of its latest referral, or 0. */
    uint32_t mark;                  /* A value for the caller's own use. It starts as 0. */
    uint8_t state;                  /* KZ_NOT_HERE while it is in another queue. */
    uint8_t category;
};

/* To begin a walk, set `queue` and `to`, and zero the other fields. */
struct kz_queue_walk {
    struct kz_queue_id queue;
    uint64_t to; /* The index of the last entry to include. */
    uint32_t step_count;
    uint32_t wish_row_count;
    uint64_t salt;                   /* The salts of all wish rows so far, combined. */
    struct kz_queue_member *members; /* Every application that has been in the queue. */
    uint32_t member_count;
    uint32_t member_capacity;
    struct kz_application_map ordinals; /* The place of each application in `members`, from 1. */
};

/* One step with its effect. The pointers are valid until the walk or the index changes. */
struct kz_walked_step {
    const struct kz_step *step;
    int32_t date; /* The local date of the step. */
    struct kz_queue_member before;
    struct kz_queue_member *after;
};

/* Takes the next step that concerns an application, in amortized constant time. Returns false at
 * the end. Aborts the process if memory runs out. */
bool kz_queue_walk_next(struct kz_queue_walk *walk, const struct kz_change_index *changes,
                        struct kz_walked_step *out_walked);

void kz_queue_walk_finish(struct kz_queue_walk *walk);

#endif
