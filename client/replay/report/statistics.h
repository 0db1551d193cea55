/* SPDX-License-Identifier: Apache-2.0 */
/* All figures of a report, counted while the entries pass by. The memory follows the territories,
 * kindergartens, months and living referrals, not the ledger's length. */
#ifndef KZ_REPORT_STATISTICS_H
#define KZ_REPORT_STATISTICS_H

#include "client/replay/report/place_flow.h"
#include "statemachine/record/date.h"

#define KZ_FIRST_YEAR   2000 /* of the rules' dates */
#define KZ_MONTHS       2400 /* up to 2199 */
#define KZ_WAITS        600  /* months; who waited longer counts as the last */
#define KZ_DATES        (KZ_DATE_MAX - KZ_DATE_MIN + 1) /* all that the rules allow */
#define KZ_LATE_MINUTES 1                               /* from here on a morning is late */
#define KZ_SHARE_WHOLE  1000000
#define KZ_WAITS_ENOUGH 10 /* children; of fewer, a waiting time could be one child's */

/* What became of the calls that ended in a month. */
struct kz_month {
    uint64_t used;
    uint64_t unused;
};

/* The mornings of a date that were late. */
struct kz_late_date {
    int32_t minutes; /* of the latest */
    uint32_t towns;  /* how many were late */
};

/* What happened from the period's first entry on. */
struct kz_period {
    int64_t first_time; /* of the first entry with a time; founders' entries have none */

    uint64_t called[KZ_CATEGORY_END];
    uint64_t enrolled[KZ_CATEGORY_END];
    uint64_t waits[KZ_CATEGORY_END][KZ_WAITS]; /* of the enrolled, by whole months */

    /* Calls in turn while both first_priority and general waited. */
    uint64_t in_turn;
    uint64_t in_turn_first;   /* of these, first_priority */
    uint64_t in_turn_by_rule; /* what the ratio gives to first_priority, in KZ_SHARE_WHOLE-ths */

    struct kz_month months[KZ_MONTHS];

    uint64_t mornings;
    uint64_t late;
    uint64_t missed;
    struct kz_late_date late_dates[KZ_DATES];
};

struct kz_statistics {
    uint64_t last_index;
    int64_t last_time;
    uint64_t waiting[KZ_CATEGORY_END]; /* now */
    struct kz_place_flow places;
    struct kz_period period;
};

/* Takes ENTRY, the last that MACHINE applied, and its RESULT. The figures are zero before the first
 * entry. Returns: false without memory. */
bool kz_statistics_take(struct kz_statistics *figures, const struct kz_machine *machine,
                        const struct kz_entry *entry, enum kz_result result);

/* Begins the period with the next entry: forgets what was counted, but not how things stand. */
void kz_statistics_begin(struct kz_statistics *figures);

/* Returns: the months that TENTHS of the children waited less than, where WAITS are theirs by
 * months; 0: there are too few. */
uint32_t kz_statistics_wait(const uint64_t waits[static KZ_WAITS], uint64_t tenths);

void kz_statistics_finish(struct kz_statistics *figures);

#endif
