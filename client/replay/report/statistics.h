/* SPDX-License-Identifier: Apache-2.0 */
/* The statistics of a report, collected in a single pass over the entries. The memory use depends
 * on the number of territories, kindergartens, months, open referrals and open transfers, and not
 * on the length of the ledger. */
#ifndef KZ_REPORT_STATISTICS_H
#define KZ_REPORT_STATISTICS_H

#include "client/replay/report/place_flow.h"
#include "client/replay/report/transfer_counts.h"
#include "statemachine/record/date.h"

#define KZ_FIRST_YEAR 2000 /* The first year that the rules allow in a date. */
#define KZ_MONTHS     2400 /* The number of months from 2000 to 2199. */
/* The number of buckets for waiting times, one for each month. Longer waits are counted in the last
 * bucket. */
#define KZ_WAIT_BUCKETS 600
#define KZ_DATES        (KZ_DATE_MAX - KZ_DATE_MIN + 1) /* The number of valid dates. */
/* The delay from which a territory's daily `morning` entry counts as late. */
#define KZ_LATE_MINUTES 1
#define KZ_SHARE_WHOLE  1000000
/* A waiting time or a count of findings is published only if it is based on at least this many
 * cases. A smaller sample could point to one family. */
#define KZ_PUBLIC_COUNT_MIN 10

/* The outcomes of the offers of a place that ended in one month. An offer is used if the family
 * took a place, and unused if it expired. */
struct kz_month {
    uint64_t used;
    uint64_t unused;
};

/* The `morning` entries of one date that were written later than scheduled. */
struct kz_late_date {
    int32_t minutes;      /* The longest delay, in minutes. */
    uint32_t territories; /* The number of territories whose entry was late. */
};

/* The counts for the reporting period. */
struct kz_period {
    /* The first nonzero timestamp among the period's entries. The entries that create a cluster
     * have the timestamp 0, and are skipped. */
    int64_t first_time;

    uint64_t called[KZ_CATEGORY_END];
    uint64_t enrolled[KZ_CATEGORY_END];
    /* The number of enrolled children, by category and by whole months of waiting. */
    uint64_t waits[KZ_CATEGORY_END][KZ_WAIT_BUCKETS];

    /* The number of offers of a place that were decided by the configured ratio between the
     * categories first_priority and general. The ratio decides only if both categories have a
     * candidate, and no other application takes precedence. */
    uint64_t ratio_offers;
    /* Of the offers that the ratio between categories decided, the number that went to the category
     * first_priority. */
    uint64_t ratio_first_priority;
    /* The value that `ratio_first_priority` would have if the offers had followed the configured
     * ratio exactly. It is a fixed-point number, scaled by KZ_SHARE_WHOLE. */
    uint64_t ratio_expected;

    struct kz_month months[KZ_MONTHS];

    uint64_t mornings;
    uint64_t late;
    uint64_t missed;
    struct kz_late_date late_dates[KZ_DATES];
};

struct kz_statistics {
    uint32_t territory; /* The only territory that is counted, or 0 for all. */
    uint64_t last_index;
    int64_t last_time;
    uint64_t waiting[KZ_CATEGORY_END]; /* The number of applications that are waiting now. */
    struct kz_place_flow places;
    struct kz_transfer_counts transfers;
    struct kz_period period;
};

/* Updates STATISTICS for ENTRY, which must be the last entry that MACHINE applied. RESULT is the
 * outcome of applying it. STATISTICS must be zeroed before the first call, except for its
 * `territory`. Returns false if memory runs out. */
bool kz_statistics_add_entry(struct kz_statistics *statistics, const struct kz_machine *machine,
                             const struct kz_entry *entry, enum kz_result result);

/* Starts a new period with the next entry. It resets the period's counts, but keeps the current
 * state, such as the number of waiting applications. */
void kz_statistics_begin(struct kz_statistics *statistics);

/* Returns a quantile of WAITS, which is a histogram of waiting times by month. TENTHS selects the
 * quantile: for 9, nine in ten children waited for less than the returned number of months. Returns
 * 0 if there are fewer than KZ_PUBLIC_COUNT_MIN children. */
uint32_t kz_statistics_wait(const uint64_t waits[static KZ_WAIT_BUCKETS], uint64_t tenths);

void kz_statistics_finish(struct kz_statistics *statistics);

#endif
