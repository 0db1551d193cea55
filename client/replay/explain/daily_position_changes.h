/* SPDX-License-Identifier: Apache-2.0 */
/* Summarizes the changes of an application's position by day, with one line for each cause on each
 * day. In a large city's queue, thousands of entries can change a position in a single morning. */
#ifndef KZ_EXPLAIN_DAILY_POSITION_CHANGES_H
#define KZ_EXPLAIN_DAILY_POSITION_CHANGES_H

#include "client/replay/explain/position_change_causes.h"

/* One line of the summary: the combined effect of one cause on one day. */
struct kz_day_cause {
    int32_t date; /* The local date in the territory. */
    int32_t utc_offset_minutes;
    int64_t time; /* The time of the first entry with this cause. */
    uint32_t first_index;
    uint32_t last_index;
    /* The first of the position changes that were merged into this summary line. Only its `count`
     * (the number of applications that caused it) is updated, to the total of all the merged
     * changes. */
    struct kz_move move;
    /* The application's positions before and after this line. In reality, changes with different
     * causes are interleaved during the day. These positions are calculated as if all changes of
     * one line had happened before those of the next line. A cause gets another line if a position
     * would otherwise be below 1. */
    int32_t before;
    int32_t after;
    /* The change of position (after − before), or 0 if the application entered or left a queue. */
    int32_t by;
    /* True if any of the merged changes moved the position by more than the number of applications
     * that caused it. For example, one application ahead left the queue, but the position improved
     * by two. This can happen because two categories take turns. */
    bool exceeds_count;
};

/* The lines of the summary, in ledger order. A zeroed struct is an empty summary. */
struct kz_daily_summary {
    struct kz_day_cause *causes;
    size_t count;
    uint32_t capacity;
    /* A new position change can be merged only into a line at or after this index in `causes`.
     * Earlier lines are final, for example because they belong to an earlier day. */
    size_t first_open;
};

/* Adds MOVE, the next change of the application's position, to the summary. STEP supplies the index
 * and the time of the entry that caused it, so any step of that entry will do.
 *
 * If the application arrived through a bulk operation (kz_move_merge_bulk()), the rest of that
 * operation is merged into the first line, whose `after` is then the position that it gave. */
void kz_daily_summary_take(struct kz_daily_summary *summary, const struct kz_step *step,
                           const struct kz_move *move);

void kz_daily_summary_finish(struct kz_daily_summary *summary);

#endif
