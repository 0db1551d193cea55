/* SPDX-License-Identifier: Apache-2.0 */
/* Combines a queue's ranges of demand with what is known about the kindergartens' groups. */
#include "client/services/gateway/views/queues/demand.h"

#include "client/common/json/details_content.h"
#include "client/replay/history/sections.h"
#include "client/replay/history/wish_and_place_rows.h"
#include "client/services/gateway/views/base/queue_map.h"
#include "client/services/gateway/views/queues/demand_counts.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

struct cached_demand {
    struct kz_queue_id queue;
    int32_t today; /* The date for which the other fields hold, or 0 in a new record. */
    struct kz_demand_counts counts;
    /* For each kindergarten, the places that it reported before today and did not take back, modulo
     * 2^32. Today's reports are left out, because they may not be published yet. */
    struct kz_count_map reported;
};

struct kz_demand_cache {
    const struct kz_change_index *changes;
    struct kz_queue_map queues; /* Of struct cached_demand. */
};

/* ---- The cache ---- */

struct kz_demand_cache *kz_demand_cache_create(const struct kz_change_index *changes)
{
    struct kz_demand_cache *cache = kz_alloc_zeroed(sizeof *cache);
    cache->changes = changes;
    kz_queue_map_init(&cache->queues, sizeof(struct cached_demand));
    return cache;
}

static void clear(void *record)
{
    struct cached_demand *cached = record;

    kz_demand_counts_finish(&cached->counts);
    kz_count_map_finish(&cached->reported);
}

void kz_demand_cache_destroy(struct kz_demand_cache *cache)
{
    kz_queue_map_finish(&cache->queues, clear);
    free(cache);
}

static uint32_t *reported_by(struct cached_demand *cached, uint32_t kindergarten)
{
    uint32_t *count = kz_count_map_at(&cached->reported, kindergarten);
    KZ_ASSERT(count != NULL);
    return count;
}

/* Returns the figures of QUEUE, which must exist, for the date TODAY. */
static struct cached_demand *find(struct kz_demand_cache *cache, struct kz_queue_id queue,
                                  int32_t today)
{
    struct kz_place_row row;
    struct cached_demand *cached = kz_queue_map_find_or_add(&cache->queues, queue);

    if (cached->today == today) return cached;
    clear(cached);
    cached->today = today;
    kz_demand_counts_init(&cached->counts, cache->changes, queue, today);
    for (uint32_t i = 0;
         kz_index_rows_place_at(cache->changes, queue, i, UINT64_MAX, &row) && row.date < today;
         i++)
        *reported_by(cached, row.kindergarten) += (uint32_t)row.reported;
    return cached;
}

/* ---- The response ---- */

/* Returns whether a kindergarten with DETAILS has a group for QUEUE: "yes", "no" or "unknown".
 *
 * A list of groups may be partial, so only a gap between two listed years means "no". Special
 * groups are few and usually mix ages, so a gap between them means nothing. */
static const char *find_group(const json_t *details, struct kz_queue_id queue)
{
    struct kz_details_group group;
    bool has_mixed = false;
    bool has_older = false;
    bool has_younger = false;

    for (size_t i = 0; kz_details_group_at(details, i, &group); i++) {
        if (group.kind != queue.kind) continue;
        if (group.birth_year == queue.birth_year) return "yes";
        has_mixed = has_mixed || group.birth_year == 0;
        has_older = has_older || group.birth_year < queue.birth_year;
        has_younger = has_younger || group.birth_year > queue.birth_year;
    }
    return queue.kind == KZ_ORDINARY && has_older && has_younger && !has_mixed ? "no" : "unknown";
}

static json_t *describe_range(struct kz_demand_counts *counts, uint32_t kindergarten)
{
    if (counts->date == 0) return json_null();
    struct kz_demand_range range = kz_demand_counts_range(counts, kindergarten);
    return json_pack("{sI so}", "from", (json_int_t)range.from, "to",
                     range.to == 0 ? json_null() : json_integer(range.to));
}

static json_t *describe(const struct kz_view *view, struct cached_demand *cached, uint32_t number)
{
    const json_t *details =
        kz_directory_facts(view->directory, view->machine, view->changes, number, view->language);
    bool has_reported = (int32_t)*reported_by(cached, number) > 0;

    return json_pack("{sI ss so}", "kindergarten", (json_int_t)number, "group",
                     has_reported ? "yes" : find_group(details, cached->queue), "families",
                     describe_range(&cached->counts, number));
}

static int compare_numbers(const void *a, const void *b)
{
    uint32_t one = *(const uint32_t *)a;
    uint32_t other = *(const uint32_t *)b;
    return (one > other) - (one < other);
}

static json_t *describe_open(const struct kz_view *view, struct cached_demand *cached)
{
    struct kz_kindergarten_fields fields;
    uint32_t *numbers = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    json_t *list = json_array();

    for (uint32_t cursor = 0;
         kz_machine_next_kindergarten(view->machine, cached->queue.territory, &cursor, &fields);) {
        if (!fields.open) continue;
        /* Special groups have no sections. */
        if (cached->queue.kind != KZ_ORDINARY &&
            kz_sections_parent(view->changes, view->machine, fields.kindergarten) !=
                fields.kindergarten)
            continue;
        numbers = kz_alloc_reserve(numbers, count, &capacity, sizeof *numbers);
        numbers[count++] = fields.kindergarten;
    }
    if (count > 0) qsort(numbers, count, sizeof *numbers, compare_numbers);
    for (uint32_t i = 0; i < count; i++)
        (void)json_array_append_new(list, describe(view, cached, numbers[i]));
    free(numbers);
    return list;
}

json_t *kz_view_demand(const struct kz_view *view, struct kz_demand_cache *cache,
                       struct kz_queue_id queue)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_calling calling;
    /* A queue that does not exist is not cached, so requests cannot fill the memory. */
    struct cached_demand none = {.queue = queue};
    int32_t minutes = 0;

    if (!kz_machine_territory(view->machine, queue.territory, &territory, &policy)) return NULL;
    /* A day has ended only when the ledger has a later entry, whatever the gateway's clock says. */
    int32_t today =
        kz_date_at(kz_machine_time(view->machine), territory.utc_offset_minutes, &minutes);
    struct cached_demand *cached =
        kz_machine_calling(view->machine, queue, &calling) ? find(cache, queue, today) : &none;
    json_t *object =
        json_pack("{sI si ss so so}", "territory", (json_int_t)queue.territory, "birth_year",
                  (int)queue.birth_year, "kind", kz_enum_name(&kz_kind_names, queue.kind), "as_of",
                  kz_json_date(cached->counts.date), "kindergartens", describe_open(view, cached));
    clear(&none);
    return object;
}
