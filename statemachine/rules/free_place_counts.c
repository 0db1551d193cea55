/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the place records (struct kz_place). A place record counts the free places of one
 * kindergarten for one queue, in three groups: not yet published (`reported`), in published batches
 * (`shares`), and available to anybody (`open`). The record also lists the waiting applications
 * that want the kindergarten. */
#include "statemachine/rules/internal.h"

uint64_t kz_place_free(const struct kz_machine *machine, const struct kz_place *place,
                       enum kz_stage stage)
{
    uint64_t count = 0;
    for (uint32_t rank = 0; rank < place->shares.count; rank++) {
        const struct kz_share *share =
            kz_share_at(machine, kz_slot_at(machine, &place->shares, rank));
        if (kz_bulletin_at(machine, share->bulletin)->stage == stage) count += share->free;
    }
    return count;
}

uint64_t kz_place_count_free(const struct kz_machine *machine, const struct kz_place *place)
{
    return place->reported + place->open + kz_place_free(machine, place, KZ_PUBLISHED) +
           kz_place_free(machine, place, KZ_PRIORITY);
}

bool kz_place_is_wanted(const struct kz_place *place)
{
    uint32_t count = 0;
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        count |= place->wanted[set].count;
    return count > 0;
}

void kz_place_update_sought(struct kz_machine *machine, uint32_t slot)
{
    struct kz_place *place = kz_place_at(machine, slot);
    struct kz_queue *queue = kz_queue_at(machine, place->queue);
    struct kz_rank_key key = {0, slot, slot};
    bool is_sought = place->open > 0 && kz_place_is_wanted(place);
    if (is_sought == place->is_sought) return;

    place->is_sought = is_sought;
    kz_set_change(machine, &queue->sought, key, is_sought);
    kz_queue_update_calling(machine, place->queue);
}

void kz_place_update_single(struct kz_machine *machine, uint32_t slot)
{
    struct kz_place *place = kz_place_at(machine, slot);
    struct kz_ranked *singles = &kz_queue_at(machine, place->queue)->singles;
    uint32_t order =
        place->open > 0 ? kz_first_order(machine, &place->children[KZ_CHILDREN_WISHING]) : 0;

    if (kz_set_relist(machine, singles, slot, &place->listed_order, order))
        kz_queue_update_calling(machine, place->queue);
}

void kz_place_add_open(struct kz_machine *machine, uint32_t slot, int64_t change)
{
    struct kz_place *place = kz_place_at(machine, slot);
    struct kz_queue *queue = kz_queue_at(machine, place->queue);
    KZ_ASSERT(change >= 0 || place->open >= (uint64_t)-change);
    KZ_ASSERT(queue->open >= place->open);
    kz_digest_touch(machine, KZ_OBJECT_PLACE, slot, &place->marks);
    place->open += (uint64_t)change;
    queue->open += (uint64_t)change;
    kz_place_update_sought(machine, slot);
    kz_place_update_single(machine, slot);
}

void kz_place_add_reported(struct kz_machine *machine, uint32_t slot, int64_t change)
{
    struct kz_place *place = kz_place_at(machine, slot);
    KZ_ASSERT(change >= 0 || place->reported >= (uint64_t)-change);
    kz_digest_touch(machine, KZ_OBJECT_PLACE, slot, &place->marks);
    place->reported += (uint64_t)change;
}

/* A place that is returned to a closed kindergarten disappears (R24). */
void kz_place_give_back(struct kz_machine *machine, uint32_t slot)
{
    if (kz_place_kindergarten(machine, slot)->fields.open) kz_place_add_reported(machine, slot, 1);
}
