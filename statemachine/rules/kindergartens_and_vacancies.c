/* SPDX-License-Identifier: Apache-2.0 */
/* The entries that define kindergartens, and that report or retract their free places (R13, R19,
 * R20). */
#include "statemachine/rules/internal.h"

#include <string.h>

/* Removes up to COUNT of a kindergarten's free places from bulletins (published batches of places),
 * newest bulletin first. Only bulletins at the given STAGE of their life cycle are affected.
 * Returns COUNT minus the number of places removed. */
static uint64_t take_back_published(struct kz_machine *machine, const struct kz_place *place,
                                    enum kz_stage stage, uint64_t count)
{
    for (uint32_t rank = place->shares.count; rank > 0 && count > 0; rank--) {
        uint32_t slot = kz_slot_at(machine, &place->shares, rank - 1);
        const struct kz_share *share = kz_share_at(machine, slot);
        if (kz_bulletin_at(machine, share->bulletin)->stage == stage && share->free > 0) {
            uint64_t taken = kz_min_u64(count, share->free);
            count -= taken;
            kz_bulletin_take(machine, slot, taken);
            kz_bulletin_reduce_calls(machine, share->bulletin);
        }
    }
    return count;
}

/* Takes back COUNT free places of a kindergarten. At least that many must be free. Places that are
 * already reserved for selected applications are taken last (R20). */
static void take_back(struct kz_machine *machine, uint32_t slot, uint64_t count)
{
    const struct kz_place *place = kz_place_at(machine, slot);
    uint64_t reported = kz_min_u64(count, place->reported);
    kz_place_add_reported(machine, slot, -(int64_t)reported);
    count -= reported;

    uint64_t open = kz_min_u64(count, place->open);
    kz_place_add_open(machine, slot, -(int64_t)open);
    count -= open;

    count = take_back_published(machine, place, KZ_PUBLISHED, count);
    count = take_back_published(machine, place, KZ_PRIORITY, count);
    KZ_CHECK_RULE(count == 0);
}

/* Calls VISIT for the kindergarten's place record of every birth year and kind. */
static void for_each_place(struct kz_machine *machine, uint32_t kindergarten,
                           void (*visit)(struct kz_machine *machine, uint32_t place))
{
    uint32_t slot;
    for (uint32_t i = 0; (slot = kz_place_in_order(machine, kindergarten, i)) != KZ_NO_SLOT; i++)
        visit(machine, slot);
}

static void forget_exchanges(struct kz_machine *machine, uint32_t place)
{
    kz_movers_count_cycles(machine, place, false);
}

static void restore_exchanges(struct kz_machine *machine, uint32_t place)
{
    kz_movers_count_cycles(machine, place, true);
}

/* Cancels the transfers to a closed kindergarten (R50), and takes back all its free places, as a
 * `retract` entry would (R20). */
static void close_place(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_place *place = kz_place_at(machine, slot);
    const struct kz_ranked *arriving = &place->children[KZ_CHILDREN_ARRIVING];

    while (arriving->count > 0)
        kz_transfer_cancel(machine, kz_slot_at(machine, arriving, 0), KZ_CANCEL_OBSOLETE);
    take_back(machine, slot, kz_place_count_free(machine, place));
}

/* A `kindergarten` entry creates, renames, closes or reopens a kindergarten (R13). */
enum kz_result kz_validate_kindergarten(const struct kz_machine *machine,
                                        struct kz_rule_context *context)
{
    const struct kz_kindergarten_fields *fields = &context->entry->kindergarten;

    context->kindergarten = kz_kindergarten_find(machine, fields->kindergarten);
    bool is_new = context->kindergarten == KZ_NO_SLOT;
    if (!is_new &&
        kz_kindergarten_at(machine, context->kindergarten)->territory != context->territory)
        return KZ_RESULT_WRONG_TERRITORY;
    return KZ_RESULT_OK;
}

void kz_execute_kindergarten(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_kindergarten_fields *fields = &context->entry->kindergarten;
    uint32_t slot = context->kindergarten;

    if (slot == KZ_NO_SLOT) {
        slot = kz_table_add(&machine->kindergartens);
        uint64_t hash = kz_lookup_hash(machine, fields->kindergarten);
        kz_index_add(&machine->kindergarten_index, hash, slot);
        kz_kindergarten_at(machine, slot)->details = KZ_NO_SLOT;
    }
    struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, slot);
    bool was_open = kindergarten->fields.open;
    if (was_open && !fields->open) for_each_place(machine, slot, forget_exchanges);

    kz_digest_touch(machine, KZ_OBJECT_KINDERGARTEN, slot, &kindergarten->marks);
    kindergarten->number = fields->kindergarten;
    kindergarten->territory = context->territory;
    kindergarten->fields = *fields;
    kindergarten->fields.name = (struct kz_text){NULL, 0};
    kindergarten->name.size = (uint8_t)fields->name.size;
    memcpy(kindergarten->name.bytes, fields->name.bytes, fields->name.size);
    if (!was_open && fields->open) for_each_place(machine, slot, restore_exchanges);
    if (!fields->open) for_each_place(machine, slot, close_place);
}

/* With a `vacancy` entry, a kindergarten reports free places (R19). */
enum kz_result kz_validate_vacancy(const struct kz_machine *machine,
                                   struct kz_rule_context *context)
{
    if (!kz_kindergarten_at(machine, context->kindergarten)->fields.open) return KZ_RESULT_CLOSED;
    return KZ_RESULT_OK;
}

void kz_execute_vacancy(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_places_fields *fields = &context->entry->places;
    uint32_t slot =
        kz_place_find_or_add(machine, context->kindergarten, fields->birth_year, fields->kind);
    kz_place_add_reported(machine, slot, fields->places);
}

/* With a `retract` entry, a kindergarten takes back free places that it reported earlier (R20). */
enum kz_result kz_validate_retract(const struct kz_machine *machine,
                                   struct kz_rule_context *context)
{
    const struct kz_places_fields *fields = &context->entry->places;
    uint32_t territory = kz_kindergarten_at(machine, context->kindergarten)->fields.territory;
    struct kz_queue_id id = {territory, fields->birth_year, fields->kind};

    context->place = kz_place_find(machine, context->kindergarten, kz_queue_find(machine, id));
    if (context->place == KZ_NO_SLOT) return KZ_RESULT_NO_PLACE;
    if (kz_place_count_free(machine, kz_place_at(machine, context->place)) <
        (uint64_t)fields->places)
        return KZ_RESULT_NO_PLACE;
    return KZ_RESULT_OK;
}

void kz_execute_retract(struct kz_machine *machine, const struct kz_rule_context *context)
{
    take_back(machine, context->place, (uint64_t)context->entry->places.places);
}
