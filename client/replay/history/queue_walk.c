/* SPDX-License-Identifier: Apache-2.0 */
/* Merges a queue's steps with its wish rows. */
#include "client/replay/history/queue_walk.h"

#include "client/replay/history/wish_and_place_rows.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

static struct kz_queue_member *find_or_add(struct kz_queue_walk *walk, uint32_t application)
{
    uint32_t ordinal = kz_application_map_get(&walk->ordinals, application);

    if (ordinal != 0) return &walk->members[ordinal - 1];
    walk->members = kz_alloc_reserve(walk->members, walk->member_count, &walk->member_capacity,
                                     sizeof *walk->members);
    struct kz_queue_member *member = &walk->members[walk->member_count++];
    *member = (struct kz_queue_member){.state = KZ_NOT_HERE};
    kz_application_map_set(&walk->ordinals, application, walk->member_count);
    return member;
}

static void apply(struct kz_queue_walk *walk, const struct kz_change_index *changes,
                  const struct kz_step *step, struct kz_queue_member *member)
{
    struct kz_wish_row row;

    KZ_ASSERT(member->state == step->state_before);
    member->state = step->state_after;
    member->category = step->category;
    member->applied_at = step->applied_at;
    if (step->state_after == KZ_REFERRED && step->state_before != KZ_REFERRED)
        member->referred_to = step->detail;
    if (step->state_after == KZ_ENROLLED || step->state_after == KZ_WITHDRAWN)
        memset(member->wishes, 0, sizeof member->wishes);
    if (!kz_index_rows_wish_at(changes, walk->queue, walk->wish_row_count, step->index, &row))
        return;

    KZ_ASSERT(row.index == step->index && row.application == step->application);
    memcpy(member->wishes, row.first_wishes, sizeof row.first_wishes);
    memcpy(member->wishes + 2, row.later_wishes, sizeof row.later_wishes);
    walk->salt ^= row.salt;
    walk->wish_row_count++;
}

bool kz_queue_walk_next(struct kz_queue_walk *walk, const struct kz_change_index *changes,
                        struct kz_walked_step *out_walked)
{
    struct kz_queue_history history = kz_change_index_history(changes, walk->queue);
    int32_t minutes = 0;

    while (walk->step_count < history.count) {
        const struct kz_step *step = kz_queue_history_at(history, walk->step_count);
        if (step->index > walk->to) return false;
        walk->step_count++;
        if (step->application == 0) continue;

        struct kz_queue_member *member = find_or_add(walk, step->application);
        *out_walked = (struct kz_walked_step){
            .step = step,
            .date = kz_date_at(step->time, step->utc_offset_minutes, &minutes),
            .before = *member,
            .after = member,
        };
        apply(walk, changes, step, member);
        return true;
    }
    return false;
}

void kz_queue_walk_finish(struct kz_queue_walk *walk)
{
    free(walk->members);
    kz_application_map_finish(&walk->ordinals);
    *walk = (struct kz_queue_walk){.to = 0};
}
