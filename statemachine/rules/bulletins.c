/* SPDX-License-Identifier: Apache-2.0 */
/* The life cycle of a bulletin, which is a batch of one queue's free places that were published on
 * the same evening (R22, R23, R25a, R58). Its stages are:
 *
 *   KZ_PUBLISHED  The places are visible but cannot be taken until the next morning.
 *   KZ_PRIORITY   The places are reserved for the applications whose turn has come. This lasts
 *                 until the last day has passed. It ends earlier if nobody holds or is due an
 *                 offer, unless the bulletin is held.
 *   KZ_ENDED      The remaining places are open to anybody.
 *
 * A bulletin that ends is removed from its queue and from its place records immediately. Its own
 * record is freed only after the current entry has been applied, because the update of the state
 * digest still reads it.
 */
#include "statemachine/rules/internal.h"

static void touch(struct kz_machine *machine, uint32_t slot)
{
    kz_digest_touch(machine, KZ_OBJECT_BULLETIN, slot, &kz_bulletin_at(machine, slot)->marks);
}

static uint32_t last_slot(const struct kz_machine *machine, const struct kz_ranked *set)
{
    return kz_slot_at(machine, set, set->count - 1);
}

/* Inserts the bulletin into its queue's and its territory's sets of bulletins. If INSERT is false,
 * the bulletin is removed from both sets instead. */
static void update_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    struct kz_queue *queue = kz_queue_at(machine, bulletin->queue);
    struct kz_rank_key key = {bulletin->index, kz_year_and_kind(queue->id), slot};

    kz_set_change(machine, &queue->bulletins, key, insert);
    kz_set_change(machine, &kz_territory_at(machine, queue->territory)->bulletins, key, insert);
}

static uint32_t bulletin_add(struct kz_machine *machine, uint32_t queue_slot,
                             const struct kz_rule_context *context)
{
    uint32_t slot = kz_table_add(&machine->bulletins);
    struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);

    touch(machine, slot);
    bulletin->index = context->index;
    bulletin->queue = queue_slot;
    bulletin->published_at = context->entry->time;
    bulletin->stage = KZ_PUBLISHED;
    update_sets(machine, slot, true);
    return slot;
}

/* Returns the sort key of a share, which is one kindergarten's part of a published batch of places
 * (a bulletin). A share has the same key in both sets that contain it: the bulletin's and the
 * kindergarten's. */
static struct kz_rank_key share_key(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_share *share = kz_share_at(machine, slot);
    return (struct kz_rank_key){kz_bulletin_at(machine, share->bulletin)->index, share->place,
                                slot};
}

/* Adds a kindergarten's unpublished free places to a bulletin (a published batch of places).
 * PLACE_SLOT identifies the record that counts them. They move into a new struct kz_share, which
 * represents this kindergarten's part of the bulletin. */
static void share_add(struct kz_machine *machine, uint32_t bulletin_slot, uint32_t place_slot)
{
    struct kz_bulletin *bulletin = kz_bulletin_at(machine, bulletin_slot);
    struct kz_place *place = kz_place_at(machine, place_slot);
    uint32_t slot = kz_table_add(&machine->shares);
    struct kz_share *share = kz_share_at(machine, slot);

    kz_digest_touch(machine, KZ_OBJECT_SHARE, slot, &share->marks);
    kz_digest_touch(machine, KZ_OBJECT_PLACE, place_slot, &place->marks);
    share->bulletin = bulletin_slot;
    share->place = place_slot;
    share->free = place->reported;
    bulletin->free += place->reported;
    place->reported = 0;
    kz_ranked_insert(machine->ranks, &bulletin->shares, share_key(machine, slot));
    kz_ranked_insert(machine->ranks, &place->shares, share_key(machine, slot));
}

void kz_bulletin_publish(struct kz_machine *machine, uint32_t slot,
                         const struct kz_rule_context *context)
{
    const struct kz_place *place = kz_place_at(machine, slot);
    if (place->reported == 0) return;

    const struct kz_ranked *bulletins = &kz_queue_at(machine, place->queue)->bulletins;
    uint32_t bulletin = bulletins->count == 0 ? KZ_NO_SLOT : last_slot(machine, bulletins);
    if (bulletin == KZ_NO_SLOT || kz_bulletin_at(machine, bulletin)->index != context->index)
        bulletin = bulletin_add(machine, place->queue, context);
    share_add(machine, bulletin, slot);
}

void kz_bulletin_take(struct kz_machine *machine, uint32_t share_slot, uint64_t count)
{
    struct kz_share *share = kz_share_at(machine, share_slot);
    struct kz_bulletin *bulletin = kz_bulletin_at(machine, share->bulletin);
    KZ_ASSERT(share->free >= count && bulletin->free >= share->free);

    kz_digest_touch(machine, KZ_OBJECT_SHARE, share_slot, &share->marks);
    share->free -= count;
    bulletin->free -= count;
    kz_queue_schedule_bulletin_check(machine, bulletin->queue);
}

void kz_bulletin_set_calls_due(struct kz_machine *machine, uint32_t slot, uint32_t calls_due)
{
    struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    struct kz_queue *queue = kz_queue_at(machine, bulletin->queue);

    touch(machine, slot);
    queue->calls_due += calls_due - bulletin->calls_due;
    bulletin->calls_due = calls_due;
    kz_queue_update_calling(machine, bulletin->queue);
    kz_queue_schedule_bulletin_check(machine, bulletin->queue);
}

void kz_bulletin_reduce_calls(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    if (bulletin->stage != KZ_PRIORITY) return;

    uint64_t granted = bulletin->grants.count;
    uint64_t left = bulletin->free > granted ? bulletin->free - granted : 0;
    if (bulletin->calls_due > left) kz_bulletin_set_calls_due(machine, slot, (uint32_t)left);
    while (bulletin->grants.count > bulletin->free)
        kz_application_owe(machine, last_slot(machine, &bulletin->grants));
}

/* Lets anybody claim the remaining free places of the share at SLOT, and removes the share from its
 * kindergarten's set of shares. A share is one kindergarten's part of a published batch of
 * places. */
static void open_share(struct kz_machine *machine, uint32_t slot)
{
    struct kz_share *share = kz_share_at(machine, slot);
    struct kz_place *place = kz_place_at(machine, share->place);

    if (share->free > 0) kz_place_add_open(machine, share->place, (int64_t)share->free);
    kz_bulletin_take(machine, slot, share->free);
    kz_ranked_remove(machine->ranks, &place->shares, share_key(machine, slot));
}

void kz_bulletin_end(struct kz_machine *machine, uint32_t slot)
{
    struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    KZ_ASSERT(bulletin->stage == KZ_PRIORITY);

    if (bulletin->calls_due > 0) kz_bulletin_set_calls_due(machine, slot, 0);
    while (bulletin->grants.count > 0) {
        uint32_t application = last_slot(machine, &bulletin->grants);
        kz_application_count_unused(machine, application);
        kz_application_wait_or_rest(machine, application);
    }
    for (uint32_t rank = 0; rank < bulletin->shares.count; rank++)
        open_share(machine, kz_slot_at(machine, &bulletin->shares, rank));
    update_sets(machine, slot, false);
    touch(machine, slot);
    bulletin->stage = KZ_ENDED;
    uint32_t *ended = kz_vector_push(&machine->allocator, &machine->ended, sizeof(uint32_t));
    *ended = slot;
}

bool kz_queue_has_grants(const struct kz_machine *machine, const struct kz_queue *queue)
{
    for (uint32_t rank = 0; rank < queue->bulletins.count; rank++) {
        uint32_t slot = kz_slot_at(machine, &queue->bulletins, rank);
        if (kz_bulletin_at(machine, slot)->grants.count > 0) return true;
    }
    return false;
}

/* Returns true if the places of the queue's bulletins must wait for their announced hour, because
 * one of its families has to claim a place (R58). Otherwise, whoever ends a bulletin's last grant
 * would choose the moment at which its places open. */
static bool holds_places(const struct kz_machine *machine, const struct kz_queue *queue)
{
    if (machine->rules < KZ_RULES_WITH_HOLDING) return false;
    return kz_queue_waits_to_claim(machine, queue) || kz_queue_has_grants(machine, queue);
}

/* Checks each bulletin (published batch of places) of a queue that has changed (R25a):
 * 1. If no waiting application could be offered one of its places, the offers that are still to be
 *    made (`calls_due`) are cancelled.
 * 2. If it is in the stage KZ_PRIORITY, but has neither outstanding offers (`grants`) nor offers
 *    still to be made, it ends unless it is held. */
static void settle_queue(struct kz_machine *machine, struct kz_queue *queue)
{
    bool holds = holds_places(machine, queue);
    uint64_t calls_due = 0;
    for (uint32_t rank = queue->bulletins.count; rank > 0; rank--) {
        uint32_t slot = kz_slot_at(machine, &queue->bulletins, rank - 1);
        const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
        if (bulletin->calls_due > 0 && !kz_turns_are_possible(machine, queue, bulletin))
            kz_bulletin_set_calls_due(machine, slot, 0);
        if (bulletin->stage == KZ_PRIORITY && bulletin->grants.count == 0 &&
            bulletin->calls_due == 0 && !(holds && bulletin->free > 0))
            kz_bulletin_end(machine, slot);
        if (bulletin->stage == KZ_PRIORITY)
            KZ_CHECK_RULE(bulletin->grants.count + (uint64_t)bulletin->calls_due <= bulletin->free);
        calls_due += bulletin->calls_due;
    }
    KZ_CHECK_RULE(queue->calls_due == calls_due);
}

void kz_bulletin_settle(struct kz_machine *machine)
{
    for (uint32_t i = 0; i < machine->unsettled.count; i++) {
        uint32_t slot = ((const uint32_t *)machine->unsettled.items)[i];
        settle_queue(machine, kz_queue_at(machine, slot));
        kz_queue_at(machine, slot)->marks &= (uint8_t)~KZ_MARK_UNSETTLED;
    }
    machine->unsettled.count = 0;
}

void kz_bulletin_free_ended(struct kz_machine *machine)
{
    for (uint32_t i = 0; i < machine->ended.count; i++) {
        uint32_t slot = ((const uint32_t *)machine->ended.items)[i];
        struct kz_ranked *shares = &kz_bulletin_at(machine, slot)->shares;
        while (shares->count > 0) {
            struct kz_rank_key last = kz_ranked_at(machine->ranks, shares, shares->count - 1);
            kz_ranked_remove(machine->ranks, shares, last);
            kz_table_remove(&machine->shares, last.slot);
        }
        kz_table_remove(&machine->bulletins, slot);
    }
    machine->ended.count = 0;
}
