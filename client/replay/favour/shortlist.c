/* SPDX-License-Identifier: Apache-2.0 */
/* The shortlists. Places become open only when a bulletin ends (R23, R25a), and only a `publish`
 * creates bulletins. While a queue has the same bulletins, its open places can only become fewer.
 */
#include "client/replay/favour/shortlist.h"

#define READ_BATCH 64

static uint32_t count_bulletins(const struct kz_machine *machine, struct kz_queue_id id)
{
    struct kz_bulletin_view bulletin;
    uint32_t count = 0;
    for (uint64_t cursor = 0; kz_machine_next_bulletin(machine, id.territory, &cursor, &bulletin);)
        count += kz_facts_queue(bulletin.queue) == kz_facts_queue(id);
    return count;
}

static void add_whole_queue(struct kz_shortlist *shortlist, const struct kz_machine *machine,
                            struct kz_queue_id id)
{
    uint64_t numbers[READ_BATCH];
    shortlist->applications.count = 0;
    for (uint32_t count = READ_BATCH; count == READ_BATCH;) {
        count = kz_machine_queue_order(machine, id, shortlist->applications.count + 1, numbers,
                                       READ_BATCH);
        for (uint32_t i = 0; i < count; i++)
            KZ_ARRAY_PUSH(shortlist->applications, (uint32_t)numbers[i]);
    }
}

struct kz_shortlist *kz_shortlist_refresh(struct kz_change_log *log,
                                          const struct kz_machine *machine, struct kz_queue_id id)
{
    struct kz_places_view places;
    struct kz_territory_changes *territory = kz_change_log_territory(log, id.territory);
    struct kz_queue_changes *queue = kz_change_log_queue(territory, kz_facts_queue(id));
    struct kz_shortlist *shortlist = &queue->shortlist;
    uint32_t bulletin_count = count_bulletins(machine, id);
    bool has_grown = false;
    if (shortlist->published_at == territory->published_at &&
        shortlist->bulletin_count == bulletin_count)
        return shortlist;

    shortlist->published_at = territory->published_at;
    shortlist->bulletin_count = bulletin_count;
    for (uint64_t cursor = 0; kz_machine_next_places_for(machine, id, &cursor, &places);) {
        if (places.bulletin != 0 || places.reported ||
            kz_application_map_get(&shortlist->kindergartens, places.kindergarten) != 0)
            continue;
        const struct kz_subject_list *rivals = kz_change_log_rivals(queue, places.kindergarten);
        for (uint32_t i = 0; i < rivals->subjects.count; i++)
            kz_subject_list_add(&shortlist->rivals, rivals->subjects.items[i]);
        kz_application_map_set(&shortlist->kindergartens, places.kindergarten, 1);
        has_grown = true;
    }
    if (has_grown) add_whole_queue(shortlist, machine, id);
    return shortlist;
}

uint32_t kz_shortlist_places(struct kz_shortlist *shortlist, const struct kz_machine *machine,
                             struct kz_queue_id id, uint32_t kindergarten)
{
    if (kz_application_map_get(&shortlist->kindergartens, kindergarten) == 0) return 0;
    uint32_t count = kz_facts_free_places(machine, id, kindergarten, 0);
    if (count == 0) kz_application_map_set(&shortlist->kindergartens, kindergarten, 0);
    return count;
}

void kz_shortlist_take(struct kz_change_log *log, const struct kz_machine *machine,
                       const struct kz_entry *entry)
{
    struct kz_machine_change change;
    if (entry->type == KZ_PUBLISH)
        kz_change_log_territory(log, entry->clock.territory)->published_at = (uint32_t)log->index;
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        if (change.after.state != KZ_WAITING) continue;
        struct kz_queue_id id = change.after.queue;
        struct kz_queue_changes *queue =
            kz_change_log_queue(kz_change_log_territory(log, id.territory), kz_facts_queue(id));
        if (queue->shortlist.kindergartens.count > 0)
            KZ_ARRAY_PUSH(queue->shortlist.applications, (uint32_t)change.application);
    }
}
