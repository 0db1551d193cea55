/* SPDX-License-Identifier: Apache-2.0 */
/* Counts kindergarten places from the entries that report, assign, return and withdraw them. */
#include "client/replay/report/place_flow.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

/* ---- Territories and kindergartens ---- */

/* Ensures that LIST, which has COUNT items of SIZE bytes, has capacity for one more. The capacity
 * is always a power of two. Returns the list, or NULL if memory runs out, in which case LIST stays
 * valid. */
static void *extend(void *list, uint32_t count, size_t size)
{
    if ((count & (count - 1)) != 0) return list;
    return realloc(list, (count == 0 ? 1 : 2 * (size_t)count) * size);
}

struct kz_territory_flow *kz_place_flow_territory(struct kz_place_flow *places,
                                                  uint32_t territory_id)
{
    uint32_t *ordinal = kz_count_map_at(&places->territory_of, territory_id);
    if (ordinal == NULL) return NULL;
    if (*ordinal == 0) {
        struct kz_territory_flow *territories =
            extend(places->territories, places->territory_count, sizeof *territories);
        if (territories == NULL) return NULL;
        places->territories = territories;
        territories[places->territory_count++] = (struct kz_territory_flow){.number = territory_id};
        *ordinal = places->territory_count;
    }
    return &places->territories[*ordinal - 1];
}

/* Counts a `kindergarten` entry. Closing a kindergarten retracts all its free places (R13). */
static bool count_kindergarten(struct kz_place_flow *places,
                               const struct kz_kindergarten_fields *fields)
{
    struct kz_territory_flow *territory = kz_place_flow_territory(places, fields->territory);
    uint32_t *ordinal = kz_count_map_at(&places->kindergarten_of, fields->kindergarten);
    if (territory == NULL || ordinal == NULL) return false;
    if (*ordinal == 0) {
        struct kz_place_flow_kindergarten *kindergartens =
            extend(places->kindergartens, places->kindergarten_count, sizeof *kindergartens);
        if (kindergartens == NULL) return false;
        places->kindergartens = kindergartens;
        kindergartens[places->kindergarten_count++] = (struct kz_place_flow_kindergarten){
            .territory = (uint32_t)(territory - places->territories)};
        *ordinal = places->kindergarten_count;
    }
    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[*ordinal - 1];
    kindergarten->is_open = fields->open;
    if (!kindergarten->is_open) {
        territory->flow.free -= kindergarten->free;
        territory->flow.withdrawn += kindergarten->free;
        kindergarten->free = 0;
    }
    return true;
}

/* ---- Places ---- */

/* Updates the number of free places in a kindergarten. A `vacancy` entry adds places, and a
 * `retract` entry (IS_RETRACT) removes them. */
static bool count_report(struct kz_place_flow *places, const struct kz_places_fields *fields,
                         bool is_retract)
{
    const uint32_t *ordinal = kz_count_map_at(&places->kindergarten_of, fields->kindergarten);
    if (ordinal == NULL) return false;
    KZ_ASSERT(*ordinal != 0 && fields->places > 0);

    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[*ordinal - 1];
    struct kz_flow *flow = &places->territories[kindergarten->territory].flow;
    uint64_t count = (uint64_t)fields->places;
    if (is_retract) {
        kindergarten->free -= count;
        flow->free -= count;
        flow->withdrawn += count;
    } else {
        kindergarten->free += count;
        flow->free += count;
        flow->reported += count;
    }
    return true;
}

/* Counts a place as reserved if APPLICATION has just received a referral (the right to enrol). This
 * happens when the family claims a place, or when a `grant` entry assigns a place from the family's
 * list of preferred kindergartens. */
static bool refer(struct kz_place_flow *places, const struct kz_machine *machine,
                  uint64_t application)
{
    struct kz_application_view view;
    if (!kz_machine_application(machine, application, &view) || view.state != KZ_REFERRED)
        return true;
    const uint32_t *ordinal = kz_count_map_at(&places->kindergarten_of, view.kindergarten);
    if (ordinal == NULL) return false;
    uint32_t number = *ordinal;
    uint32_t *referral = kz_count_map_at(&places->referral, (uint32_t)application);
    if (referral == NULL) return false;

    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[number - 1];
    struct kz_flow *flow = &places->territories[kindergarten->territory].flow;
    *referral = number;
    kindergarten->free--;
    flow->free--;
    flow->referred++;
    return true;
}

/* Updates the counts when a place stops being reserved for APPLICATION. There are three cases:
 * - The child enrolled, so the place is used.
 * - A clerk revoked the place as nonexistent (rule R37), or the kindergarten is closed, so the
 *   place no longer exists.
 * - In any other case, the place becomes free again (rule R24). */
static bool end_referral(struct kz_place_flow *places, uint64_t application, bool is_enrolled,
                         bool is_revoked)
{
    uint32_t *referral = kz_count_map_at(&places->referral, (uint32_t)application);
    if (referral == NULL) return false;
    KZ_ASSERT(*referral != 0);

    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[*referral - 1];
    struct kz_flow *flow = &places->territories[kindergarten->territory].flow;
    *referral = 0;
    flow->referred--;
    if (is_enrolled) {
        flow->enrolled++;
    } else if (kindergarten->is_open && !is_revoked) {
        kindergarten->free++;
        flow->free++;
    } else {
        flow->withdrawn++;
    }
    return true;
}

static bool end_referrals(struct kz_place_flow *places, const struct kz_machine *machine,
                          enum kz_entry_type type)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change)) {
        bool is_over = change.before.queue.territory != 0 && change.before.state == KZ_REFERRED &&
                       change.after.state != KZ_REFERRED;
        if (is_over && !end_referral(places, change.application, change.after.state == KZ_ENROLLED,
                                     type == KZ_REVOKE))
            return false;
    }
    return true;
}

bool kz_place_flow_add_entry(struct kz_place_flow *places, const struct kz_machine *machine,
                             const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_TERRITORY: return kz_place_flow_territory(places, entry->territory.territory) != NULL;
    case KZ_KINDERGARTEN: return count_kindergarten(places, &entry->kindergarten);
    case KZ_VACANCY: return count_report(places, &entry->places, false);
    case KZ_RETRACT: return count_report(places, &entry->places, true);
    case KZ_CLAIM:
    case KZ_GRANT: return refer(places, machine, kz_record_application(entry));
    default: return end_referrals(places, machine, entry->type);
    }
}

void kz_place_flow_begin(struct kz_place_flow *places)
{
    for (uint32_t i = 0; i < places->territory_count; i++) {
        struct kz_flow *flow = &places->territories[i].flow;
        *flow = (struct kz_flow){
            .before = flow->free + flow->referred, .free = flow->free, .referred = flow->referred};
    }
}

void kz_place_flow_finish(struct kz_place_flow *places)
{
    kz_count_map_finish(&places->territory_of);
    kz_count_map_finish(&places->kindergarten_of);
    kz_count_map_finish(&places->referral);
    free(places->territories);
    free(places->kindergartens);
    *places = (struct kz_place_flow){0};
}
