/* SPDX-License-Identifier: Apache-2.0 */
/* Why a number changed, day by day: what one cause did in one day is one line. In a city's queue
 * thousands of entries move a number in one morning. */
#ifndef KZ_EXPLAIN_DAILY_SUMMARY_H
#define KZ_EXPLAIN_DAILY_SUMMARY_H

#include "client/replay/explain/explainer.h"

/* What one cause did in one day. */
struct kz_day_cause {
    int32_t date; /* in the territory */
    int32_t utc_offset_minutes;
    int64_t time; /* of the first entry that did it */
    uint32_t first_index;
    uint32_t last_index;
    struct kz_move move; /* the first one; its count is that of all */
    int32_t before;      /* positions, as if the causes of a day came one after the other */
    int32_t after;
    int32_t by;       /* after − before; 0 when the child came into a queue or left it */
    bool has_between; /* kz_move_has_between() of any of them */
};

/* In the order of the ledger. Zero is an empty list. */
struct kz_daily_summary {
    struct kz_day_cause *causes;
    size_t count;
    size_t capacity;
    size_t since; /* the first one that the next move may belong to */
};

/* Takes the next MOVE of an application. STEP is one of its entry's. */
void kz_daily_summary_take(struct kz_daily_summary *days, const struct kz_step *step,
                           const struct kz_move *move);

void kz_daily_summary_finish(struct kz_daily_summary *days);

#endif
