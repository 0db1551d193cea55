/* SPDX-License-Identifier: Apache-2.0 */
/* A copy of all that an overview needs from the state machine about one territory. It is cheap to
 * take, so that all territories of an area can be read at the same entry. This header is private to
 * its folder. */
#ifndef KZ_OVERVIEW_SNAPSHOT_H
#define KZ_OVERVIEW_SNAPSHOT_H

#include "client/replay/history/sections.h"
#include "client/replay/report/overview/overview.h"

/* A kindergarten of the ledger, which may be a section. */
struct kz_snapshot_kindergarten {
    uint32_t number;
    struct kz_section section; /* Its parent is 0 if it is not a section. */
    bool is_open;
    bool is_from_file; /* True if it has no `details` entry. */
    json_t *name;
    json_t *details;
};

/* A child that has taken a free place by a single transfer, and does not attend there yet. */
struct kz_snapshot_arrival {
    uint32_t kindergarten;
    struct kz_queue_id queue;
};

struct kz_overview_snapshot {
    uint64_t index;
    int64_t time;
    uint32_t territory;
    int32_t utc_offset_minutes;
    bool has_attendance;
    struct kz_snapshot_kindergarten *kindergartens; /* Sorted by number. */
    uint32_t kindergarten_count;
    struct kz_queue_id *queues;
    uint32_t queue_count;
    struct kz_place_totals *totals;
    uint32_t totals_count;
    struct kz_snapshot_arrival *arrivals;
    uint32_t arrival_count;
};

/* Copies TERRITORY, which must exist. The cost does not depend on the other territories. */
void kz_overview_snapshot_init(struct kz_overview_snapshot *snapshot,
                               const struct kz_overview_source *source, uint32_t territory);

/* Frees the content of SNAPSHOT and zeroes it, so it may be called again. */
void kz_overview_snapshot_finish(struct kz_overview_snapshot *snapshot);

#endif
