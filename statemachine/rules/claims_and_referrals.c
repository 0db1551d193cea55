/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that create, extend or cancel a referral, which is a kindergarten place that is
 * reserved for a child until it enrols. They are `claim`, `decline`, `extend` and `revoke` (R17,
 * R18, R36, R37). The last three also apply to a member of a transfer (R50). */
#include "statemachine/rules/internal.h"

#define EXTENDED_DAYS_MAX 30 /* The new deadline is at most this many days from today. */

/* Checks whether APPLICATION has been offered a place in the kindergarten of PLACE. An application
 * in the state `called` may choose from one bulletin (a published batch of places). If that
 * bulletin has a free place in the kindergarten, the function returns the slot of the struct
 * kz_share that counts the place. In all other cases it returns KZ_NO_SLOT. */
static uint32_t granted_share(const struct kz_machine *machine,
                              const struct kz_application *application,
                              const struct kz_place *place)
{
    if (application->state != KZ_CALLED) return KZ_NO_SLOT;
    for (uint32_t rank = 0; rank < place->shares.count; rank++) {
        uint32_t slot = kz_slot_at(machine, &place->shares, rank);
        const struct kz_share *share = kz_share_at(machine, slot);
        if (share->bulletin == application->held && share->free > 0) return slot;
    }
    return KZ_NO_SLOT;
}

/* Refuses a claim for PLACE, which has no open place and may be NULL. The cause says when the first
 * of its free places opens. */
static enum kz_result refuse_claim(const struct kz_machine *machine,
                                   struct kz_rule_context *context,
                                   const struct kz_territory *territory,
                                   const struct kz_place *place)
{
    const struct kz_policy_fields *policy = &territory->policy;
    int32_t last_day = INT32_MAX;

    if (place == NULL || kz_place_count_free(machine, place) == 0)
        return KZ_REFUSE(context, KZ_RESULT_NO_PLACE, KZ_BECAUSE_NO_FREE_PLACE, territory->number);
    for (uint32_t rank = 0; rank < place->shares.count; rank++) {
        const struct kz_share *share =
            kz_share_at(machine, kz_slot_at(machine, &place->shares, rank));
        const struct kz_bulletin *bulletin = kz_bulletin_at(machine, share->bulletin);
        if (share->free > 0 && bulletin->stage == KZ_PRIORITY && bulletin->last_day < last_day)
            last_day = bulletin->last_day;
    }
    if (last_day != INT32_MAX) {
        int32_t today = kz_local_date(context->entry->time, territory->utc_offset_minutes);
        return KZ_REFUSE(context, KZ_RESULT_NO_ACCESS, KZ_BECAUSE_IN_PRIORITY,
                         (uint32_t)policy->morning,
                         (uint32_t)(last_day < today ? today : last_day + 1));
    }
    if (kz_place_free(machine, place, KZ_PUBLISHED) > 0)
        return KZ_REFUSE(context, KZ_RESULT_NO_PLACE, KZ_BECAUSE_BEFORE_MORNING,
                         (uint32_t)policy->morning);
    if (policy->halted == KZ_SETTING_ON)
        return KZ_REFUSE(context, KZ_RESULT_NO_PLACE, KZ_BECAUSE_HALTED);
    return KZ_REFUSE(context, KZ_RESULT_NO_PLACE, KZ_BECAUSE_UNPUBLISHED, (uint32_t)policy->evening,
                     (uint32_t)policy->morning);
}

/* A `claim` entry reserves a kindergarten place for an application. The place is either one that
 * was offered to the application in its turn, or one that is open to anybody (R17). */
enum kz_result kz_validate_claim(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    const struct kz_territory *territory = kz_territory_at(machine, queue->territory);

    const struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, context->kindergarten);
    if (kindergarten->territory != queue->territory) return KZ_RESULT_WRONG_TERRITORY;
    if (!kindergarten->fields.open) return KZ_RESULT_CLOSED;
    context->place = kz_place_find(machine, context->kindergarten, application->queue);
    if (context->place == KZ_NO_SLOT) return refuse_claim(machine, context, territory, NULL);
    const struct kz_place *place = kz_place_at(machine, context->place);
    context->share = granted_share(machine, application, place);
    if (context->share == KZ_NO_SLOT && place->open == 0)
        return refuse_claim(machine, context, territory, place);
    if (context->share == KZ_NO_SLOT && kz_queue_has_sought_places(machine, queue))
        return KZ_RESULT_NO_ACCESS;
    return KZ_RESULT_OK;
}

void kz_claim_take(struct kz_machine *machine, const struct kz_rule_context *context,
                   uint32_t place, uint32_t share)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    int32_t last_day = kz_calendar_referral_last_day(machine, territory, context->entry->time);
    bool by_grant = share != KZ_NO_SLOT;

    if (by_grant)
        kz_bulletin_take(machine, share, 1);
    else
        kz_place_add_open(machine, place, -1);
    struct kz_transition referral = {KZ_REFERRED, .flags = by_grant ? KZ_FLAG_BY_GRANT : 0,
                                     .held = place, .since = context->index, .last_day = last_day};
    kz_application_move(machine, context->application, referral);
}

void kz_execute_claim(struct kz_machine *machine, const struct kz_rule_context *context)
{
    kz_claim_take(machine, context, context->place, context->share);
}

/* A `decline` entry gives up the kindergarten place that is reserved for an application (R18). */
enum kz_result kz_validate_decline(const struct kz_machine *machine,
                                   struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    bool has_offer = application->state == KZ_REFERRED || kz_is_in_transfer(application);
    return has_offer ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_decline(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    if (kz_is_in_transfer(application)) {
        kz_transfer_cancel(machine, context->application, KZ_CANCEL_DECLINED);
        return;
    }

    kz_preferences_decline(machine, context->application, application->held);
    kz_place_give_back(machine, application->held);
    if ((application->flags & KZ_FLAG_BY_GRANT) != 0) {
        kz_application_count_unused(machine, context->application);
        kz_application_wait_or_rest(machine, context->application);
    } else {
        kz_application_enter(machine, context->application, KZ_WAITING);
    }
}

/* Checks that the deadline LAST_DAY of a referral or a transfer can be extended. */
static enum kz_result validate_extension(struct kz_rule_context *context, int32_t last_day,
                                         bool is_extended)
{
    if (!is_extended && context->entry->extend.last_day > last_day) return KZ_RESULT_OK;
    return KZ_REFUSE(context, KZ_RESULT_WRONG_STATE,
                     is_extended ? KZ_BECAUSE_EXTENDED : KZ_BECAUSE_NOT_LATER, (uint32_t)last_day);
}

/* An `extend` entry postpones the deadline for enrolling at a reserved place, at most once
 * (R36). */
enum kz_result kz_validate_extend(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_territory *territory = kz_queue_territory(machine, application->queue);
    int32_t today = kz_local_date(context->entry->time, territory->utc_offset_minutes);
    int32_t last_day = context->entry->extend.last_day;

    if (last_day > today + EXTENDED_DAYS_MAX) return KZ_RESULT_INVALID;
    if (kz_is_in_transfer(application)) {
        const struct kz_transfer *transfer = kz_transfer_of(machine, context->application);
        return validate_extension(context, transfer->last_day, transfer->is_extended);
    }
    if (application->state != KZ_REFERRED) return KZ_RESULT_WRONG_STATE;
    return validate_extension(context, application->last_day,
                              (application->flags & KZ_FLAG_EXTENDED) != 0);
}

void kz_execute_extend(struct kz_machine *machine, const struct kz_rule_context *context)
{
    struct kz_application *application = kz_application_at(machine, context->application);
    if (kz_is_in_transfer(application)) {
        kz_transfer_set_last_day(machine, application->transfer, context->entry->extend.last_day);
        kz_transfer_of(machine, context->application)->is_extended = true;
        return;
    }

    kz_application_unlink(machine, context->application);
    application->last_day = context->entry->extend.last_day;
    application->flags |= KZ_FLAG_EXTENDED;
    kz_application_link(machine, context->application);
}

/* A `revoke` entry cancels the reservation of a kindergarten place that turned out not to exist.
 * The place therefore does not become free again (R37). */
enum kz_result kz_validate_revoke(const struct kz_machine *machine, struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    bool is_single =
        kz_is_in_transfer(application) && kz_transfer_of(machine, context->application)->count == 1;
    return application->state == KZ_REFERRED || is_single ? KZ_RESULT_OK : KZ_RESULT_WRONG_STATE;
}

void kz_execute_revoke(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_application *application = kz_application_at(machine, context->application);
    if (kz_is_in_transfer(application))
        kz_transfer_cancel(machine, context->application, KZ_CANCEL_REVOKED);
    else if ((application->flags & KZ_FLAG_BY_GRANT) != 0)
        kz_application_owe(machine, context->application);
    else
        kz_application_enter(machine, context->application, KZ_WAITING);
}
