/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics on the kindergarten places of a territory: how many were given in queue order, how
 * many went to the fastest family, and for how many days each stayed vacant. */
#ifndef KZ_WHATIF_PLACE_STATISTICS_H
#define KZ_WHATIF_PLACE_STATISTICS_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

/* The last bucket of the histogram of vacant days. Longer vacancies are counted in it too. */
#define KZ_VACANT_DAYS_MAX 400

struct kz_free_place {
    uint32_t kindergarten;
    uint16_t birth_year;
    uint8_t kind;
    int32_t since; /* The date on which the place became free. */
};

struct kz_place_statistics {
    uint32_t territory;
    /* The number of kindergarten places that were given to families in queue order. */
    uint64_t by_turn;
    /* The number of places that were open to all families and went to the fastest one. */
    uint64_t by_speed;
    /* The number of places that were given to a child who then did not enrol. */
    uint64_t returned;
    /* A histogram of vacancy durations. Element N counts the kindergarten places that were given to
     * a child after being vacant for N days. */
    uint64_t vacancy_histogram[KZ_VACANT_DAYS_MAX + 1];
    struct kz_free_place *free; /* The places that are free now, the oldest first. */
    uint32_t count;
    uint32_t capacity;
    /* Maps each application whose latest transfer is a single to its destination. */
    struct kz_count_map singles;
};

/* Starts to collect statistics for TERRITORY. The initial free places and single transfers
 * are read from MACHINE. The cost is linear in the territory's applications. */
void kz_place_statistics_begin(struct kz_place_statistics *tally, const struct kz_machine *machine,
                               uint32_t territory);

/* Updates the statistics with ENTRY. It must be the entry that MACHINE applied last, and the queue
 * rules must have accepted it. */
void kz_place_statistics_update(struct kz_place_statistics *tally, const struct kz_machine *machine,
                                const struct kz_entry *entry);

/* Returns a quantile of the number of days that kindergarten places stayed vacant. TENTHS selects
 * the quantile: 5 is the median, and 9 is the 90th percentile. Places that are still vacant count
 * with their days until the time END. Returns -1 if there were no places. */
int32_t kz_place_statistics_vacant_days(const struct kz_place_statistics *tally,
                                        const struct kz_machine *machine, int64_t end,
                                        uint64_t tenths);

void kz_place_statistics_finish(struct kz_place_statistics *tally);

#endif
