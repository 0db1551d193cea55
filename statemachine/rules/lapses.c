/* SPDX-License-Identifier: Apache-2.0 */
/* The lapse of a referral whose last day has passed (R23 a), and the `renew` entry that undoes it
 * (R56). */
#include "statemachine/rules/internal.h"

#define RENEWAL_DAYS 14 /* A lapse can be undone until this many days after its date. */

static void remember(struct kz_machine *machine, uint32_t slot, int32_t date)
{
    struct kz_application *application = kz_application_at(machine, slot);
    /* A referred application has the flag only if an earlier lapse was undone. */
    if ((application->flags & KZ_FLAG_HAS_LAPSE) != 0) return;

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    uint32_t added = kz_table_add(&machine->lapses);
    struct kz_lapse *lapse = kz_lapse_at(machine, added);
    lapse->application = slot;
    lapse->place = application->held;
    lapse->date = date;
    lapse->category = application->category;
    lapse->by_grant = (application->flags & KZ_FLAG_BY_GRANT) != 0;
    kz_index_add(&machine->lapse_index, kz_lookup_hash(machine, slot), added);
    application->flags |= KZ_FLAG_HAS_LAPSE;
}

void kz_lapse_referral(struct kz_machine *machine, uint32_t slot, int32_t date)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    int32_t stop_list_days = territory->policy.stop_list_days;
    struct kz_transition pause = {KZ_PAUSED, .last_day = date + stop_list_days};
    bool by_grant = (application->flags & KZ_FLAG_BY_GRANT) != 0;
    KZ_ASSERT(application->state == KZ_REFERRED);

    if (machine->rules >= KZ_RULES_WITH_RENEWAL) remember(machine, slot, date);
    kz_place_give_back(machine, application->held);
    if (by_grant) kz_application_count_unused(machine, slot);
    if (stop_list_days > 0)
        kz_application_move(machine, slot, pause);
    else if (territory->policy.by_wishes == KZ_SETTING_ON)
        kz_application_enter(machine, slot, KZ_RESTING);
    else if (by_grant)
        kz_application_wait_or_rest(machine, slot);
    else
        kz_application_enter(machine, slot, KZ_WAITING);
}

/* Returns the lapse record of the application at SLOT, or NULL if either does not exist. */
static const struct kz_lapse *lapse_of(const struct kz_machine *machine, uint32_t slot)
{
    uint32_t found = slot == KZ_NO_SLOT ? KZ_NO_SLOT : kz_lapse_find(machine, slot);
    return found == KZ_NO_SLOT ? NULL : kz_lapse_at(machine, found);
}

/* Returns the slot of PLACE's share in the newest published bulletin in which it has a free place,
 * or KZ_NO_SLOT. */
static uint32_t published_share(const struct kz_machine *machine, const struct kz_place *place)
{
    for (uint32_t rank = place->shares.count; rank > 0; rank--) {
        uint32_t slot = kz_slot_at(machine, &place->shares, rank - 1);
        const struct kz_share *share = kz_share_at(machine, slot);
        if (share->free > 0 && kz_bulletin_at(machine, share->bulletin)->stage == KZ_PUBLISHED)
            return slot;
    }
    return KZ_NO_SLOT;
}

static enum kz_renewal outcome_of(const struct kz_machine *machine, const struct kz_lapse *lapse)
{
    const struct kz_application *application = kz_application_at(machine, lapse->application);
    const struct kz_place *place = kz_place_at(machine, lapse->place);
    /* A lower category has a higher number. */
    bool is_entitled =
        application->queue == place->queue && application->category <= lapse->category;
    bool is_latest = kz_queue_territory(machine, place->queue)->last_morning == lapse->date;
    bool has_place = place->reported > 0 || published_share(machine, place) != KZ_NO_SLOT;

    if (is_entitled && is_latest && has_place) return KZ_RENEWAL_REFERRED;
    if (application->state == KZ_CALLED) return KZ_RENEWAL_CALLED;
    if (is_entitled && lapse->by_grant) return KZ_RENEWAL_OWED;
    return (application->flags & KZ_FLAG_OWED) != 0 ? KZ_RENEWAL_OWED : KZ_RENEWAL_WAITING;
}

enum kz_result kz_validate_renew(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    const struct kz_lapse *lapse = lapse_of(machine, context->application);
    int32_t today = kz_local_date(context->entry->time, territory->utc_offset_minutes);

    if (lapse == NULL) return KZ_RESULT_WRONG_STATE;
    if (lapse->is_undone) return KZ_REFUSE(context, KZ_RESULT_WRONG_STATE, KZ_BECAUSE_RENEWED);
    return today <= lapse->date + RENEWAL_DAYS ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

static void refer_again(struct kz_machine *machine, const struct kz_rule_context *context,
                        const struct kz_lapse *lapse)
{
    const struct kz_place *place = kz_place_at(machine, lapse->place);
    const struct kz_territory *territory = kz_queue_territory(machine, place->queue);
    struct kz_transition referral = {
        .state = KZ_REFERRED,
        .flags = lapse->by_grant ? KZ_FLAG_BY_GRANT : 0,
        .held = lapse->place,
        .since = context->index,
        .last_day = kz_calendar_referral_last_day(machine, territory, context->entry->time),
    };

    if (place->reported > 0)
        kz_place_add_reported(machine, lapse->place, -1);
    else
        kz_bulletin_take(machine, published_share(machine, place), 1);
    kz_application_move(machine, context->application, referral);
}

void kz_execute_renew(struct kz_machine *machine, const struct kz_rule_context *context)
{
    uint32_t slot = context->application;
    struct kz_application *application = kz_application_at(machine, slot);
    struct kz_lapse *stored = kz_lapse_at(machine, kz_lapse_find(machine, slot));
    const struct kz_lapse lapse = *stored;
    enum kz_renewal outcome = outcome_of(machine, &lapse);

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    *stored = (struct kz_lapse){.application = slot, .is_undone = true};
    if (lapse.by_grant && application->unused > 0) application->unused--;
    if (outcome == KZ_RENEWAL_REFERRED)
        refer_again(machine, context, &lapse);
    else if (outcome == KZ_RENEWAL_OWED)
        kz_application_owe(machine, slot);
    else if (outcome == KZ_RENEWAL_WAITING && application->state != KZ_WAITING)
        kz_application_enter(machine, slot, KZ_WAITING);
}

bool kz_machine_lapse(const struct kz_machine *machine, uint64_t number,
                      struct kz_lapse_view *out_view)
{
    const struct kz_lapse *lapse = lapse_of(machine, kz_slot_map_find(machine, number));
    if (lapse == NULL || lapse->is_undone) return false;

    *out_view = (struct kz_lapse_view){
        .kindergarten = kz_place_kindergarten(machine, lapse->place)->number,
        .date = lapse->date,
        .last_day = lapse->date + RENEWAL_DAYS,
        .by_grant = lapse->by_grant,
        .outcome = outcome_of(machine, lapse),
    };
    return true;
}

bool kz_machine_was_renewed(const struct kz_machine *machine, uint64_t number)
{
    const struct kz_lapse *lapse = lapse_of(machine, kz_slot_map_find(machine, number));
    return lapse != NULL && lapse->is_undone;
}
