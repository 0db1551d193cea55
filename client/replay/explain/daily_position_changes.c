/* SPDX-License-Identifier: Apache-2.0 */
/* Merges the position changes of one application by day and by cause. */
#include "client/replay/explain/daily_position_changes.h"

#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#include <stdlib.h>

/* Returns true if no line from FIRST on would end ahead of position 1 after MOVE is merged. */
static bool has_room(const struct kz_daily_summary *summary, size_t first,
                     const struct kz_move *move)
{
    int32_t by = (int32_t)move->after - (int32_t)move->before;

    for (size_t i = first; by < 0 && i < summary->count; i++)
        if (summary->causes[i].after + by < 1) return false;
    return true;
}

/* Returns the index of the summary line into which the position change MOVE must be merged, or
 * `summary->count` if MOVE needs a new line. Only changes that other applications caused are
 * merged. A change to the application itself always gets a new line, and so does a new ratio
 * between the queue's categories. */
static size_t find(const struct kz_daily_summary *summary, const struct kz_move *move)
{
    for (size_t i = summary->count; move->cause < KZ_CAUSE_RATIO && i > summary->first_open; i--) {
        if (summary->causes[i - 1].move.cause == move->cause)
            return has_room(summary, i - 1, move) ? i - 1 : summary->count;
    }
    return summary->count;
}

static bool is_bulk_arrival(const struct kz_move *move)
{
    return move->cause == KZ_CAUSE_OWN_IMPORTED || move->cause == KZ_CAUSE_OWN_MOVED_IN;
}

/* Returns true if MOVE completes the bulk operation with which the application arrived. Of the
 * changes to the application itself, only those that enter its date, wishes or place do. Any other
 * is a decision that the family must see. */
static bool continues_arrival(const struct kz_daily_summary *summary, const struct kz_step *step,
                              const struct kz_move *move)
{
    const struct kz_day_cause *lines = summary->causes;

    if (summary->count == 0 || !is_bulk_arrival(&lines[0].move) ||
        move->operation != lines[0].move.operation ||
        step->time - lines[0].time >= KZ_BULK_ARRIVAL_MS)
        return false;
    if (move->cause == KZ_CAUSE_OWN_ATTENDED) {
        /* An import rests the child until its place is recorded. That rest has no author. */
        return summary->count == 1 ||
               (summary->count == 2 && lines[1].move.cause == KZ_CAUSE_OWN_RESTED &&
                lines[1].move.author == KZ_AUTHOR_UNKNOWN);
    }
    return summary->first_open == 0 && has_room(summary, 0, move) &&
           (move->cause < KZ_CAUSE_RATIO || move->cause == KZ_CAUSE_OWN_REDATED ||
            move->cause == KZ_CAUSE_OWN_WISHED);
}

static void shift_later_lines(struct kz_daily_summary *summary, size_t line, int32_t by)
{
    for (size_t i = line + 1; i < summary->count; i++) {
        summary->causes[i].before += by;
        summary->causes[i].after += by;
    }
}

static void merge_into_arrival(struct kz_daily_summary *summary, const struct kz_step *step,
                               const struct kz_move *move)
{
    int32_t by = (int32_t)move->after - (int32_t)move->before;

    summary->causes[0].last_index = step->index;
    if (move->cause == KZ_CAUSE_OWN_ATTENDED) {
        summary->causes[0].after = 0;
        summary->count = summary->first_open = 1;
    } else {
        summary->causes[0].after += by;
        shift_later_lines(summary, 0, by);
    }
}

static struct kz_day_cause *add(struct kz_daily_summary *summary)
{
    summary->causes = kz_alloc_reserve(summary->causes, (uint32_t)summary->count,
                                       &summary->capacity, sizeof *summary->causes);
    return &summary->causes[summary->count++];
}

void kz_daily_summary_take(struct kz_daily_summary *summary, const struct kz_step *step,
                           const struct kz_move *move)
{
    int32_t minutes;
    int32_t date = kz_date_at(step->time, step->utc_offset_minutes, &minutes);
    int32_t by = (int32_t)move->after - (int32_t)move->before;
    bool is_end = move->before == 0 || move->after == 0 || move->cause == KZ_CAUSE_OWN_CORRECTED;

    if (summary->count > 0 && summary->causes[summary->count - 1].date != date)
        summary->first_open = summary->count;
    if (continues_arrival(summary, step, move)) {
        merge_into_arrival(summary, step, move);
        return;
    }
    size_t i = find(summary, move);
    if (i == summary->count) {
        *add(summary) = (struct kz_day_cause){
            .date = date,
            .utc_offset_minutes = step->utc_offset_minutes,
            .time = step->time,
            .first_index = step->index,
            .move = *move,
            .before = (int32_t)move->before,
            .after = (int32_t)move->before,
        };
        summary->causes[i].move.count = 0;
    }
    struct kz_day_cause *cause = &summary->causes[i];
    cause->last_index = step->index;
    cause->move.count += move->count;
    cause->after += by;
    cause->by += is_end ? 0 : by;
    cause->exceeds_count |= kz_move_exceeds_count(move);
    shift_later_lines(summary, i, by);
    /* The application entered or left a queue here, so later position changes must not be merged
     * into the earlier lines. */
    if (is_end && !is_bulk_arrival(move)) summary->first_open = summary->count;
}

void kz_daily_summary_finish(struct kz_daily_summary *summary)
{
    free(summary->causes);
    *summary = (struct kz_daily_summary){0};
}
