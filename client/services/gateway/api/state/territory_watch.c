/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the changes of the territories that event streams watch, and caches their lists of free
 * places. */
#include "client/services/gateway/api/state/territory_watch.h"

#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

/* ---- Joining and leaving ---- */

static void clear(void *record)
{
    struct kz_territory_watch *watch = record;

    free(watch->lists);
    free(watch->event);
    free(watch->entries);
    *watch = (struct kz_territory_watch){.id = watch->id};
}

void kz_watches_init(struct kz_territory_watches *watches)
{
    kz_queue_map_init(&watches->territories, sizeof(struct kz_territory_watch));
}

void kz_watches_finish(struct kz_territory_watches *watches)
{
    kz_queue_map_finish(&watches->territories, clear);
}

struct kz_territory_watch *kz_watch_join(struct kz_territory_watches *watches,
                                         const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    if (!kz_machine_territory(machine, territory, &fields, &policy)) return NULL;
    struct kz_territory_watch *watch = kz_queue_map_find_or_add(
        &watches->territories, (struct kz_queue_id){.territory = territory});
    if (watch->user_count++ == 0) {
        watch->version = 1;
        watch->entries_from = kz_machine_applied(machine) + 1;
    }
    return watch;
}

void kz_watch_leave(struct kz_territory_watch *watch)
{
    if (watch == NULL) return;
    KZ_ASSERT(watch->user_count > 0);
    if (--watch->user_count == 0) clear(watch);
}

/* ---- Following the ledger ---- */

/* Returns the watch of TERRITORY if it has a user, and otherwise NULL. */
static struct kz_territory_watch *find_used(const struct kz_territory_watches *watches,
                                            uint32_t territory)
{
    struct kz_territory_watch *watch =
        kz_queue_map_find(&watches->territories, (struct kz_queue_id){.territory = territory});
    return watch != NULL && watch->user_count > 0 ? watch : NULL;
}

static void add_index(struct kz_territory_watch *watch, uint64_t index)
{
    if (watch == NULL) return;
    if (watch->entry_count == KZ_WATCH_ENTRIES_MAX) {
        watch->entry_count /= 2;
        memcpy(watch->entries, watch->entries + watch->entry_count,
               watch->entry_count * sizeof *watch->entries);
        watch->entries_from = watch->entries[0];
    }
    KZ_ASSERT(index >= watch->entries_from && index <= UINT32_MAX);
    watch->entries = kz_alloc_reserve(watch->entries, watch->entry_count, &watch->entry_capacity,
                                      sizeof *watch->entries);
    watch->entries[watch->entry_count++] = (uint32_t)index;
}

static void mark_changed(struct kz_territory_watch *watch, bool with_places)
{
    if (watch == NULL) return;
    watch->version++;
    if (!with_places) return;
    free(watch->lists);
    watch->lists = NULL;
}

void kz_watches_add_entry(struct kz_territory_watches *watches, const struct kz_machine *machine,
                          const struct kz_entry *entry, const struct kz_entry_summary *summary)
{
    const struct kz_table *all = &watches->territories.records;
    bool is_accepted = summary->result == KZ_RESULT_OK;
    bool with_places = is_accepted && kz_machine_may_have_changed_places(machine);

    if (!kz_entry_summary_is_national(summary)) {
        add_index(find_used(watches, summary->queue.territory), summary->index);
        if (is_accepted)
            mark_changed(find_used(watches, kz_machine_territory_of(machine, entry)), with_places);
        return;
    }
    for (uint32_t slot = 0; slot < all->used; slot++) {
        struct kz_territory_watch *watch = kz_table_at(all, slot);
        if (watch->user_count == 0) continue;
        add_index(watch, summary->index);
        if (is_accepted) mark_changed(watch, with_places);
    }
}

/* ---- Reading ---- */

bool kz_watch_update_lists(struct kz_territory_watch *watch, const struct kz_view *view)
{
    struct kz_local local;

    KZ_ASSERT(watch->user_count > 0);
    if (watch->lists != NULL && view->now >= watch->lists_at && view->now < watch->lists_morning)
        return false;

    bool exists = kz_local_read(view, watch->id.territory, &local);
    KZ_ASSERT(exists);
    json_t *lists = kz_view_place_lists(view, &local);
    free(watch->lists);
    watch->lists = json_dumps(lists, JSON_COMPACT);
    json_decref(lists);
    KZ_ASSERT(watch->lists != NULL);
    watch->lists_hash = kz_hash64(watch->lists, strlen(watch->lists), 1);
    watch->lists_at = view->now;
    watch->lists_morning = local.next_morning;
    return true;
}

uint64_t kz_watch_next_entry(const struct kz_territory_watch *watch, uint64_t first, uint64_t end)
{
    KZ_ASSERT(watch->entries_from <= first && first < end);
    uint32_t slot = KZ_PARTITION_POINT(i, watch->entry_count, watch->entries[i] < first);
    return slot == watch->entry_count ? end : watch->entries[slot];
}
