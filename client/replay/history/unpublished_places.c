/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the age of unpublished places from the place rows of the queue change index. */
#include "client/replay/history/unpublished_places.h"

#include "client/replay/explain/application_map.h"
#include "client/replay/history/wish_and_place_rows.h"

/* Returns when the oldest unpublished place of QUEUE was reported, or INT64_MAX if it has none. */
static int64_t oldest_time(const struct kz_change_index *changes, struct kz_queue_id queue)
{
    /* For each kindergarten's number, the position after its last row without such places. */
    struct kz_application_map beginnings = {};
    const uint32_t first = kz_index_rows_place_after_publication(changes, queue);
    struct kz_place_row row;
    int64_t time = INT64_MAX;

    for (uint32_t i = first; kz_index_rows_place_at(changes, queue, i, UINT64_MAX, &row); i++)
        if (row.unpublished == 0) kz_application_map_set(&beginnings, row.kindergarten, i + 1);
    for (uint32_t i = first; kz_index_rows_place_at(changes, queue, i, UINT64_MAX, &row); i++) {
        if (i < kz_application_map_get(&beginnings, row.kindergarten)) continue;
        time = row.time;
        break;
    }
    kz_application_map_finish(&beginnings);
    return time;
}

struct kz_unpublished_place kz_unpublished_places_oldest(const struct kz_change_index *changes,
                                                         const struct kz_machine *machine)
{
    struct kz_unpublished_place oldest = {.time = INT64_MAX};

    for (uint32_t slot = 0; slot < kz_machine_queue_count(machine); slot++) {
        const struct kz_queue_id queue = kz_machine_queue_summary(machine, slot).id;
        int64_t time = oldest_time(changes, queue);
        if (time < oldest.time) oldest = (struct kz_unpublished_place){queue.territory, time};
    }
    return oldest;
}
