/* SPDX-License-Identifier: Apache-2.0 */
/* R13, R19, R20: kindergartens, and the places that they report and take back. */
#include "statemachine/rules/internal.h"

#include <string.h>

/* R20. Returns: how many places are free. */
static uint64_t count_free(const struct kz_machine *machine, const struct kz_place *place)
{
    return place->reported + place->open + kz_place_free(machine, place, KZ_PUBLISHED) +
           kz_place_free(machine, place, KZ_PRIORITY);
}

/* Takes back up to COUNT places of the place's shares at STAGE, newest first.
 * Returns: how many are still to be taken back. */
static uint64_t take_back_published(struct kz_machine *machine, const struct kz_place *place,
                                    enum kz_stage stage, uint64_t count)
{
    for (uint32_t rank = place->shares.count; rank > 0 && count > 0; rank--) {
        uint32_t slot = kz_slot_at(machine, &place->shares, rank - 1);
        const struct kz_share *share = kz_share_at(machine, slot);
        if (kz_bulletin_at(machine, share->bulletin)->stage == stage && share->free > 0) {
            uint64_t taken = kz_smaller(count, share->free);
            count -= taken;
            kz_bulletin_take(machine, slot, taken);
            kz_bulletin_lower(machine, share->bulletin);
        }
    }
    return count;
}

/* R20. Takes back COUNT places, of which so many are free. */
static void take_back(struct kz_machine *machine, uint32_t slot, uint64_t count)
{
    const struct kz_place *place = kz_place_at(machine, slot);
    uint64_t reported = kz_smaller(count, place->reported);
    kz_place_add_reported(machine, slot, -(int64_t)reported);
    count -= reported;

    uint64_t open = kz_smaller(count, place->open);
    kz_place_add_open(machine, slot, -(int64_t)open);
    count -= open;

    count = take_back_published(machine, place, KZ_PUBLISHED, count);
    count = take_back_published(machine, place, KZ_PRIORITY, count);
    KZ_ASSERT(count == 0);
}

/* Takes back all free places of the kindergarten, as R20 does, of every birth year and kind. */
static void take_back_all(struct kz_machine *machine, uint32_t slot)
{
    const struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, slot);
    const struct kz_ranked *places = &kz_territory_at(machine, kindergarten->territory)->places;
    struct kz_rank_key key = {kindergarten->number, 0, 0};
    uint32_t rank = kz_ranked_rank(machine->ranks, places, key);

    for (; rank < places->count; rank++) {
        key = kz_ranked_at(machine->ranks, places, rank);
        if (key.applied_at != kindergarten->number) return;
        take_back(machine, key.slot, count_free(machine, kz_place_at(machine, key.slot)));
    }
}

/* R13. */
enum kz_result kz_validate_kindergarten(const struct kz_machine *machine, struct kz_case *it)
{
    const struct kz_kindergarten_fields *fields = &it->entry->kindergarten;

    it->kindergarten = kz_kindergarten_find(machine, fields->kindergarten);
    bool is_new = it->kindergarten == KZ_NO_SLOT;
    if (!is_new && kz_kindergarten_at(machine, it->kindergarten)->territory != it->territory)
        return KZ_RESULT_WRONG_TERRITORY;
    return KZ_RESULT_OK;
}

void kz_execute_kindergarten(struct kz_machine *machine, const struct kz_case *it)
{
    const struct kz_kindergarten_fields *fields = &it->entry->kindergarten;
    uint32_t slot = it->kindergarten;

    if (slot == KZ_NO_SLOT) {
        slot = kz_table_add(&machine->kindergartens);
        uint64_t hash = kz_directory_hash(machine, fields->kindergarten);
        kz_index_add(&machine->kindergarten_index, hash, slot);
    }
    struct kz_kindergarten *kindergarten = kz_kindergarten_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_KINDERGARTEN, slot, &kindergarten->marks);
    kindergarten->number = fields->kindergarten;
    kindergarten->territory = it->territory;
    kindergarten->fields = *fields;
    kindergarten->fields.name = (struct kz_text){NULL, 0};
    kindergarten->name.size = (uint8_t)fields->name.size;
    memcpy(kindergarten->name.bytes, fields->name.bytes, fields->name.size);
    if (!fields->open) take_back_all(machine, slot);
}

/* R19. */
enum kz_result kz_validate_vacancy(const struct kz_machine *machine, struct kz_case *it)
{
    if (!kz_kindergarten_at(machine, it->kindergarten)->fields.open) return KZ_RESULT_CLOSED;
    return KZ_RESULT_OK;
}

void kz_execute_vacancy(struct kz_machine *machine, const struct kz_case *it)
{
    const struct kz_places_fields *fields = &it->entry->places;
    uint32_t slot = kz_place_of(machine, it->kindergarten, fields->birth_year, fields->kind);
    kz_place_add_reported(machine, slot, fields->places);
}

/* R20. */
enum kz_result kz_validate_retract(const struct kz_machine *machine, struct kz_case *it)
{
    const struct kz_places_fields *fields = &it->entry->places;
    uint32_t territory = kz_kindergarten_at(machine, it->kindergarten)->fields.territory;
    struct kz_queue_id id = {territory, fields->birth_year, fields->kind};

    it->place = kz_place_find(machine, it->kindergarten, kz_queue_find(machine, id));
    if (it->place == KZ_NO_SLOT) return KZ_RESULT_NO_PLACE;
    if (count_free(machine, kz_place_at(machine, it->place)) < (uint64_t)fields->places)
        return KZ_RESULT_NO_PLACE;
    return KZ_RESULT_OK;
}

void kz_execute_retract(struct kz_machine *machine, const struct kz_case *it)
{
    take_back(machine, it->place, (uint64_t)it->entry->places.places);
}
