/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/explain/daily_summary.h"

#include "statemachine/base/allocator.h"
#include "statemachine/record/date.h"

#include <stdlib.h>
#include <string.h>

/* Returns: where MOVE belongs; the list's end if it begins a line. What happened to the child
 * itself is never put together. */
static size_t find(const struct kz_daily_summary *days, const struct kz_move *move)
{
    size_t i = move->cause < KZ_CAUSE_RATIO ? days->since : days->count;
    while (i < days->count && days->causes[i].move.cause != move->cause)
        i++;
    return i;
}

static struct kz_day_cause *add(struct kz_daily_summary *days)
{
    if (days->count == days->capacity) {
        size_t capacity = days->capacity == 0 ? 64 : 2 * days->capacity;
        struct kz_day_cause *causes = kz_allocator_system.allocate(NULL, capacity * sizeof *causes);
        if (days->count > 0) memcpy(causes, days->causes, days->count * sizeof *causes);
        free(days->causes);
        days->causes = causes;
        days->capacity = capacity;
    }
    return &days->causes[days->count++];
}

void kz_daily_summary_take(struct kz_daily_summary *days, const struct kz_step *step,
                           const struct kz_move *move)
{
    int32_t minutes;
    int32_t date = kz_date_at(step->time, step->utc_offset_minutes, &minutes);
    int32_t by = (int32_t)move->after - (int32_t)move->before;
    bool is_end = move->before == 0 || move->after == 0 || move->cause == KZ_CAUSE_OWN_CORRECTED;

    if (days->count > 0 && days->causes[days->count - 1].date != date) days->since = days->count;
    size_t i = find(days, move);
    if (i == days->count) {
        *add(days) = (struct kz_day_cause){
            .date = date,
            .utc_offset_minutes = step->utc_offset_minutes,
            .time = step->time,
            .first_index = step->index,
            .move = *move,
            .before = (int32_t)move->before,
            .after = (int32_t)move->before,
        };
        days->causes[i].move.count = 0;
    }
    struct kz_day_cause *cause = &days->causes[i];
    cause->last_index = step->index;
    cause->move.count += move->count;
    cause->after += by;
    cause->by += is_end ? 0 : by;
    cause->has_between |= kz_move_has_between(move);
    for (i++; i < days->count; i++) {
        days->causes[i].before += by;
        days->causes[i].after += by;
    }
    if (is_end) days->since = days->count; /* no line reaches over a time without a number */
}

void kz_daily_summary_finish(struct kz_daily_summary *days)
{
    free(days->causes);
    *days = (struct kz_daily_summary){0};
}
