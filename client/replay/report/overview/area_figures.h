/* SPDX-License-Identifier: Apache-2.0 */
/* The data structures of an area's overview. This header is private to its folder. */
#ifndef KZ_OVERVIEW_AREA_FIGURES_H
#define KZ_OVERVIEW_AREA_FIGURES_H

#include "client/replay/report/overview/area_overview.h"
#include "client/replay/report/overview/figures.h"

#define KZ_AREA_SILENCES 5

/* The least number of whole weeks in each bucket of the time since a kindergarten's last report. */
extern const uint8_t kz_area_silence_weeks[KZ_AREA_SILENCES];

/* The open kindergartens of an area or a part, by their last report. */
struct kz_report_ages {
    uint32_t count;
    uint32_t weeks[KZ_AREA_SILENCES];
    uint32_t never;
};

/* One part in one queue. */
struct kz_part_cell {
    struct kz_supply_figures supply;
    uint32_t waiting;
    uint32_t missing;
};

struct kz_part_figures {
    struct kz_supply_figures supply;
    uint32_t referrals[KZ_REFERRAL_EVENT_END];
    struct kz_report_ages ages;
    uint32_t missing;
};

struct kz_area_overview {
    struct kz_area *area;
    /* The figures of the whole area. It has no kindergartens and no cells, and its districts hold
     * the waiting children of each part. */
    struct kz_overview *sum;
    struct kz_report_ages ages;
    uint32_t missing[KZ_OVERVIEW_QUEUES];
    struct kz_part_figures *parts;
    struct kz_part_cell *cells[KZ_OVERVIEW_QUEUES]; /* One for each part, or NULL for no queue. */

    /* The progress of the computation. */
    struct kz_overview_snapshot *snapshots; /* One for each member of the area. */
    uint32_t added_count;                   /* The number of members that are in the sums. */
    struct kz_overview *current;            /* The overview of the next member, or NULL. */
};

#endif
