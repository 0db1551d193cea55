/* SPDX-License-Identifier: Apache-2.0 */
/* The life cycle of a transfer: the `transfer` entry that begins it (R49), and its completion or
 * cancellation (R50). mover_graph.c finds the transfer that is due.
 *
 * A member keeps its wishes and its order, but is out of the graph of movers until the transfer
 * ends. The state digest covers a transfer as a part of each member, so all members are touched
 * before the transfer changes.
 *
 * Invariants:
 * 1. A single holds one place of its destination, which it took from the open places. An exchange
 *    holds none, and does not change how many children attend any kindergarten.
 * 2. Every destination is open, and at least one member is not confirmed.
 */
#include "statemachine/rules/internal.h"

static struct kz_territory *territory_of(const struct kz_machine *machine,
                                         const struct kz_transfer *transfer)
{
    return kz_queue_territory(machine, kz_application_at(machine, transfer->members[0])->queue);
}

/* Inserts the transfer at SLOT into its territory's set, or removes it. */
static void update_set(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_transfer *transfer = kz_transfer_at(machine, slot);
    struct kz_rank_key key = {transfer->last_day, transfer->index, slot};
    kz_set_change(machine, &territory_of(machine, transfer)->transfers, key, insert);
}

/* ---- The beginning ---- */

struct kz_transfer_fields kz_transfer_fields_of(const struct kz_machine *machine,
                                                const struct kz_transfer *transfer)
{
    uint64_t numbers[KZ_TRANSFER_MEMBERS_MAX] = {0};
    for (uint32_t i = 0; i < transfer->count; i++)
        numbers[i] = kz_application_at(machine, transfer->members[i])->number;
    return (struct kz_transfer_fields){numbers[0], numbers[1], numbers[2]};
}

/* A `transfer` entry is accepted only if it names the transfer that is due in its queue (R49). */
enum kz_result kz_validate_transfer(const struct kz_machine *machine,
                                    struct kz_rule_context *context)
{
    const struct kz_transfer_fields *named = &context->entry->transfer;
    const struct kz_application *application = kz_application_at(machine, context->application);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    if (!queue->is_transferring) return KZ_RESULT_NOT_DUE;

    context->transfer = kz_movers_due_transfer(machine, queue);
    struct kz_transfer_fields due = kz_transfer_fields_of(machine, &context->transfer);
    bool is_next = named->application == due.application && named->partner == due.partner &&
                   named->second_partner == due.second_partner;
    return is_next ? KZ_RESULT_OK : KZ_RESULT_NOT_NEXT;
}

void kz_execute_transfer(struct kz_machine *machine, const struct kz_rule_context *context)
{
    uint32_t slot = kz_table_add(&machine->transfers);
    struct kz_transfer *transfer = kz_transfer_at(machine, slot);

    *transfer = context->transfer;
    transfer->index = context->index;
    transfer->last_day = kz_calendar_referral_last_day(machine, territory_of(machine, transfer),
                                                       context->entry->time);
    update_set(machine, slot, true);
    for (uint32_t i = 0; i < transfer->count; i++) {
        struct kz_application *member = kz_application_unlink(machine, transfer->members[i]);
        KZ_ASSERT(kz_attends(member) && !kz_is_in_transfer(member));
        KZ_CHECK_RULE(kz_place_kindergarten(machine, transfer->destinations[i])->fields.open);
        member->flags |= KZ_FLAG_IN_TRANSFER;
        member->transfer = slot;
        kz_application_link(machine, transfer->members[i]);
    }
    if (transfer->count == 1) kz_place_add_open(machine, transfer->destinations[0], -1);
}

void kz_transfer_set_last_day(struct kz_machine *machine, uint32_t slot, int32_t last_day)
{
    struct kz_transfer *transfer = kz_transfer_at(machine, slot);
    KZ_CHECK_RULE(last_day > transfer->last_day);

    for (uint32_t i = 0; i < transfer->count; i++) {
        struct kz_application *member = kz_application_at(machine, transfer->members[i]);
        kz_digest_touch(machine, KZ_OBJECT_APPLICATION, transfer->members[i], &member->marks);
    }
    update_set(machine, slot, false);
    transfer->last_day = last_day;
    update_set(machine, slot, true);
}

/* ---- The end ---- */

/* Frees the transfer at SLOT, and returns a copy of it. Its members are left unlinked, so that the
 * caller can change their wishes before they enter the graph of movers again. */
static struct kz_transfer dissolve(struct kz_machine *machine, uint32_t slot)
{
    struct kz_transfer transfer = *kz_transfer_at(machine, slot);

    for (uint32_t i = 0; i < transfer.count; i++) {
        struct kz_application *member = kz_application_unlink(machine, transfer.members[i]);
        KZ_ASSERT(kz_is_in_transfer(member) && member->transfer == slot);
        member->flags &= (uint8_t)~(KZ_FLAG_IN_TRANSFER | KZ_FLAG_CONFIRMED);
        member->transfer = 0;
    }
    update_set(machine, slot, false);
    kz_table_remove(&machine->transfers, slot);
    return transfer;
}

static void link_members(struct kz_machine *machine, const struct kz_transfer *transfer)
{
    for (uint32_t i = 0; i < transfer->count; i++)
        kz_application_link(machine, transfer->members[i]);
}

static uint32_t attending_count(const struct kz_machine *machine, uint32_t place)
{
    return kz_place_at(machine, place)->children[KZ_CHILDREN_ATTENDING].count;
}

static void complete(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_transfer *before = kz_transfer_at(machine, slot);
    uint32_t origin = kz_application_at(machine, before->members[0])->held;
    uint32_t counts[KZ_TRANSFER_MEMBERS_MAX] = {0};
    for (uint32_t i = 0; i < before->count; i++)
        counts[i] = attending_count(machine, before->destinations[i]);

    struct kz_transfer transfer = dissolve(machine, slot);
    for (uint32_t i = 0; i < transfer.count; i++) {
        kz_preferences_remove_wishes(machine, transfer.members[i]);
        kz_application_at(machine, transfer.members[i])->held = transfer.destinations[i];
    }
    link_members(machine, &transfer);

    /* Places are conserved: a single fills the place that it took, and frees the one that it had.
     * An exchange fills exactly the places that it frees. */
    uint32_t taken = transfer.count == 1 ? 1 : 0;
    for (uint32_t i = 0; i < transfer.count; i++)
        KZ_CHECK_RULE(attending_count(machine, transfer.destinations[i]) == counts[i] + taken);
    if (taken > 0) kz_place_give_back(machine, origin);
}

void kz_transfer_confirm(struct kz_machine *machine, uint32_t application)
{
    struct kz_application *member = kz_application_at(machine, application);
    const struct kz_transfer *transfer = kz_transfer_of(machine, application);
    KZ_ASSERT(!kz_is_confirmed(member));

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, application, &member->marks);
    member->flags |= KZ_FLAG_CONFIRMED;
    for (uint32_t i = 0; i < transfer->count; i++) {
        if (!kz_is_confirmed(kz_application_at(machine, transfer->members[i]))) return;
    }
    complete(machine, member->transfer);
}

void kz_transfer_cancel(struct kz_machine *machine, uint32_t application,
                        enum kz_cancellation cause)
{
    const struct kz_transfer *before = kz_transfer_of(machine, application);
    uint32_t destination = kz_destination_of(machine, application);
    bool was_confirmed[KZ_TRANSFER_MEMBERS_MAX] = {false};
    for (uint32_t i = 0; i < before->count; i++)
        was_confirmed[i] = kz_is_confirmed(kz_application_at(machine, before->members[i]));

    struct kz_transfer transfer =
        dissolve(machine, kz_application_at(machine, application)->transfer);
    KZ_CHECK_RULE(cause != KZ_CANCEL_REVOKED || transfer.count == 1);
    if (cause == KZ_CANCEL_DECLINED) kz_preferences_decline(machine, application, destination);
    for (uint32_t i = 0; cause == KZ_CANCEL_LAPSED && i < transfer.count; i++) {
        if (!was_confirmed[i]) kz_preferences_remove_wishes(machine, transfer.members[i]);
    }
    link_members(machine, &transfer);
    if (transfer.count == 1 && cause != KZ_CANCEL_REVOKED) kz_place_give_back(machine, destination);
}
