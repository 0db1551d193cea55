/* SPDX-License-Identifier: Apache-2.0 */
/* Counts kindergarten places from the entries that report, assign, return and withdraw them. */
#include "client/replay/report/place_flow.h"

#include "client/replay/report/transfer_counts.h"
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

static void assert_balance(const struct kz_flow *flow)
{
    KZ_ASSERT(kz_flow_total(flow) == flow->enrolled + flow->moved + flow->referred + flow->held +
                                         flow->free + flow->withdrawn);
}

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
    assert_balance(flow);
    return true;
}

/* Counts the place that CHANGE has just reserved, by a referral or by a single (R49). */
static bool reserve(struct kz_place_flow *places, const struct kz_machine_change *change)
{
    const struct kz_machine_standing *after = &change->after;
    bool is_single = after->destination != 0;
    KZ_ASSERT(is_single || after->state == KZ_REFERRED);
    const uint32_t *ordinal = kz_count_map_at(&places->kindergarten_of,
                                              is_single ? after->destination : after->kindergarten);
    uint32_t *reserved = kz_count_map_at(&places->reserved, (uint32_t)change->application);
    if (ordinal == NULL || reserved == NULL) return false;
    KZ_ASSERT(*ordinal != 0 && *reserved == 0);

    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[*ordinal - 1];
    struct kz_flow *flow = &places->territories[kindergarten->territory].flow;
    *reserved = *ordinal;
    kindergarten->free--;
    flow->free--;
    flow->held += is_single;
    flow->referred += !is_single;
    assert_balance(flow);
    return true;
}

/* Counts a place that goes back to KINDERGARTEN. It becomes free unless that is closed (R24). */
static void give_back(struct kz_place_flow_kindergarten *kindergarten, struct kz_flow *flow)
{
    if (kindergarten->is_open) {
        kindergarten->free++;
        flow->free++;
    } else {
        flow->withdrawn++;
    }
}

/* Updates the counts when a referral or a transfer has ended with CHANGE. There are four cases:
 * - The child enrolled, so the place is used.
 * - A single was completed, so the place is used, and the child's former place goes back (R50).
 * - A clerk revoked the place as nonexistent (R37, R50), so it no longer exists.
 * - In any other case, the place goes back. */
static bool release(struct kz_place_flow *places, const struct kz_machine_change *change,
                    bool is_revoked)
{
    bool is_transfer = change->before.transfer != 0;
    uint32_t *reserved = kz_count_map_at(&places->reserved, (uint32_t)change->application);
    if (reserved == NULL) return false;
    if (is_transfer && *reserved == 0) return true; /* A pair or a ring reserves nothing. */
    KZ_ASSERT(*reserved != 0);

    struct kz_place_flow_kindergarten *kindergarten = &places->kindergartens[*reserved - 1];
    struct kz_flow *flow = &places->territories[kindergarten->territory].flow;
    *reserved = 0;
    flow->held -= is_transfer;
    flow->referred -= !is_transfer;
    if (!is_transfer && change->after.state == KZ_ENROLLED) {
        flow->enrolled++;
    } else if (kz_transfer_end_of(change) == KZ_TRANSFER_COMPLETED) {
        const uint32_t *left = kz_count_map_at(&places->kindergarten_of, change->before.attends);
        if (left == NULL) return false;
        KZ_ASSERT(*left != 0);
        flow->moved++;
        flow->vacated++;
        give_back(&places->kindergartens[*left - 1], flow);
    } else if (is_revoked) {
        flow->withdrawn++;
    } else {
        give_back(kindergarten, flow);
    }
    assert_balance(flow);
    return true;
}

/* Counts the referrals and transfers that the last entry began or ended. */
static bool count_changes(struct kz_place_flow *places, const struct kz_machine *machine,
                          enum kz_entry_type type)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change)) {
        bool begins_referral =
            change.before.state != KZ_REFERRED && change.after.state == KZ_REFERRED;
        bool begins_transfer = change.before.transfer == 0 && change.after.transfer != 0;
        if ((begins_referral || begins_transfer) && !reserve(places, &change)) return false;
        bool ends_referral = change.before.queue.territory != 0 &&
                             change.before.state == KZ_REFERRED &&
                             change.after.state != KZ_REFERRED;
        bool ends_transfer = kz_transfer_end_of(&change) != KZ_TRANSFER_NOT_ENDED;
        if ((ends_referral || ends_transfer) && !release(places, &change, type == KZ_REVOKE))
            return false;
    }
    return true;
}

bool kz_place_flow_add_entry(struct kz_place_flow *places, const struct kz_machine *machine,
                             const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_TERRITORY: return kz_place_flow_territory(places, entry->territory.territory) != NULL;
    case KZ_KINDERGARTEN:
        return count_kindergarten(places, &entry->kindergarten) &&
               count_changes(places, machine, entry->type);
    case KZ_VACANCY: return count_report(places, &entry->places, false);
    case KZ_RETRACT: return count_report(places, &entry->places, true);
    case KZ_TRANSFER:
        return kz_transfer_shape_of(&entry->transfer) != KZ_SHAPE_SINGLE ||
               count_changes(places, machine, entry->type);
    default: return count_changes(places, machine, entry->type);
    }
}

uint64_t kz_flow_total(const struct kz_flow *flow)
{
    return flow->before + flow->reported + flow->vacated;
}

void kz_place_flow_begin(struct kz_place_flow *places)
{
    for (uint32_t i = 0; i < places->territory_count; i++) {
        struct kz_flow *flow = &places->territories[i].flow;
        *flow = (struct kz_flow){.before = flow->free + flow->referred + flow->held,
                                 .free = flow->free,
                                 .referred = flow->referred,
                                 .held = flow->held};
    }
}

void kz_place_flow_finish(struct kz_place_flow *places)
{
    kz_count_map_finish(&places->territory_of);
    kz_count_map_finish(&places->kindergarten_of);
    kz_count_map_finish(&places->reserved);
    free(places->territories);
    free(places->kindergartens);
    *places = (struct kz_place_flow){0};
}
