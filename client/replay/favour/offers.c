/* SPDX-License-Identifier: Apache-2.0 */
/* The offers of grants, claims and transfers, and the places that are given outside the order. */
#include "client/replay/favour/offers.h"

#include "client/replay/favour/attribution.h"
#include "client/replay/favour/rivals.h"
#include "client/replay/favour/shortlist.h"

#define MEMBERS_MAX 3

struct examination {
    struct kz_offers *offers;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    struct kz_application_view child; /* The application that the entry names. */
};

/* Returns false if the queue of the entry's child has nothing to undo. */
static bool has_changes(const struct examination *examination)
{
    struct kz_change_log *log = examination->offers->log;
    struct kz_queue_id id = examination->child.queue;
    struct kz_territory_changes *territory = kz_change_log_territory(log, id.territory);
    struct kz_queue_changes *queue = kz_change_log_queue(territory, kz_facts_queue(id));
    return queue->steps.count > 0 || kz_rivals_exist(log, &territory->changed) ||
           kz_rivals_exist(log, &queue->changed);
}

/* ---- Grants ---- */

static uint32_t count_turns(const struct examination *examination)
{
    struct kz_queue_view queue = {0};
    struct kz_bulletin_view bulletin;
    struct kz_queue_id id = examination->child.queue;
    (void)kz_machine_queue(examination->machine, id, &queue);
    uint32_t waiting = queue.owed + queue.out_of_turn + queue.first_priority + queue.general;

    for (uint64_t cursor = 0;
         kz_machine_next_bulletin(examination->machine, id.territory, &cursor, &bulletin);)
        if (bulletin.index == examination->entry->grant.bulletin &&
            kz_facts_queue(bulletin.queue) == kz_facts_queue(id))
            return waiting > bulletin.calls_due ? bulletin.calls_due
                                                : bulletin.free_places - bulletin.grants;
    return queue.open_places;
}

static void add_bulletin(struct kz_distribution *distribution, uint64_t bulletin)
{
    struct kz_places_view places;
    for (uint64_t cursor = 0; kz_machine_next_places_for(
             distribution->machine, distribution->offer.queue, &cursor, &places);)
        if (places.bulletin == bulletin)
            kz_distribution_add_places(distribution, places.kindergarten, places.free_places);
}

static void compare_round(const struct examination *examination, struct kz_queue_changes *round)
{
    struct kz_distribution distribution;
    struct kz_offers *offers = examination->offers;
    const struct kz_place_offer offer = {.kind = round->bulletin == 0 ? KZ_OFFER_OPEN
                                                                      : KZ_OFFER_BULLETIN,
                                         .queue = examination->child.queue,
                                         .turns = count_turns(examination),
                                         .application = (uint32_t)examination->child.number};
    kz_distribution_init(&distribution, offers->log, examination->machine, &offer);
    if (offer.kind == KZ_OFFER_OPEN)
        kz_distribution_add_open_places(
            &distribution, kz_shortlist_refresh(offers->log, examination->machine, offer.queue));
    else
        add_bulletin(&distribution, round->bulletin);
    kz_comparison_run(&distribution, offers->log, offers->outcomes);

    const struct kz_contenders *real = &distribution.awarded[KZ_WORLD_REAL];
    KZ_ASSERT(real->list.count > 0 && real->list.items[0]->number == offer.application);
    for (uint32_t i = real->list.count - 1; i > 0; i--)
        KZ_ARRAY_PUSH(round->applications, real->list.items[i]->number);
    kz_distribution_finish(&distribution);
}

static uint32_t examine_grant(const struct examination *examination,
                              struct kz_territory_changes *territory)
{
    const struct kz_grant_fields *grant = &examination->entry->grant;
    struct kz_queue_changes *round =
        kz_change_log_queue(territory, kz_facts_queue(examination->child.queue));
    uint32_t left = round->applications.count;
    if (left > 0 && round->applications.items[left - 1] == grant->application &&
        round->bulletin == grant->bulletin && round->revision == territory->revision) {
        round->applications.count--;
        return round->compared_at;
    }
    round->applications.count = 0;
    round->bulletin = grant->bulletin;
    round->revision = territory->revision;
    round->compared_at = (uint32_t)kz_machine_applied(examination->machine) + 1;
    if (has_changes(examination)) compare_round(examination, round);
    return round->compared_at;
}

/* ---- Claims and transfers ---- */

/* Compares an offer that has one place of its kindergarten for each turn. */
static void compare_kindergarten(const struct examination *examination,
                                 const struct kz_place_offer *offer)
{
    struct kz_distribution distribution;
    struct kz_offers *offers = examination->offers;
    if (!has_changes(examination)) return;
    kz_distribution_init(&distribution, offers->log, examination->machine, offer);
    kz_distribution_add_places(&distribution, offer->kindergarten, offer->turns);
    kz_comparison_run(&distribution, offers->log, offers->outcomes);
    kz_distribution_finish(&distribution);
}

/* Returns false if KINDERGARTEN has no open place. */
static bool compare_open_places(const struct examination *examination, enum kz_offer_kind kind,
                                uint32_t kindergarten)
{
    const struct kz_place_offer offer = {
        .kind = kind,
        .queue = examination->child.queue,
        .turns =
            kz_facts_free_places(examination->machine, examination->child.queue, kindergarten, 0),
        .application = (uint32_t)examination->child.number,
        .kindergarten = kindergarten};
    if (offer.turns > 0) compare_kindergarten(examination, &offer);
    return offer.turns > 0;
}

static void examine_transfer(const struct examination *examination)
{
    const struct kz_transfer_fields *transfer = &examination->entry->transfer;
    struct kz_application_view members[MEMBERS_MAX] = {examination->child};
    if (!kz_machine_application(examination->machine, transfer->partner, &members[1])) {
        for (int i = 0; i < KZ_WISHES_MAX; i++)
            if (compare_open_places(examination, KZ_OFFER_SINGLE, members[0].wishes[i])) break;
        return;
    }
    uint32_t count =
        kz_machine_application(examination->machine, transfer->second_partner, &members[2]) ? 3 : 2;
    for (uint32_t i = 0; i < count; i++) {
        const struct kz_application_view *holder = &members[(i + 1) % count];
        const struct kz_place_offer offer = {.kind = KZ_OFFER_EXCHANGE,
                                             .queue = holder->queue,
                                             .turns = 1,
                                             .application = (uint32_t)members[i].number,
                                             .kindergarten = holder->attends,
                                             .holder = (uint32_t)holder->number,
                                             .holder_destination =
                                                 members[(i + 2) % count].attends};
        compare_kindergarten(examination, &offer);
    }
}

/* ---- Places outside the order ---- */

/* Records that ACT gave APPLICATION a place in KINDERGARTEN, or a call if that is 0, unless no
 * other child was next. */
static void compare_with_next(const struct examination *examination, const struct kz_act *act,
                              uint32_t application, uint32_t kindergarten,
                              enum kz_effect_stage stage)
{
    struct kz_distribution distribution;
    struct kz_outcomes *outcomes = examination->offers->outcomes;
    const struct kz_place_offer offer = {KZ_OFFER_BULLETIN, examination->child.queue, .turns = 1,
                                         .application = application};
    kz_distribution_init(&distribution, examination->offers->log, examination->machine, &offer);
    if (kindergarten != 0) kz_distribution_add_places(&distribution, kindergarten, 1);
    kz_distribution_run(&distribution, KZ_WORLD_REAL);

    const struct kz_contenders *next = &distribution.awarded[KZ_WORLD_REAL];
    if (next->list.count > 0 && next->list.items[0]->number != application) {
        struct kz_difference *difference =
            kz_outcomes_add(outcomes, (uint32_t)kz_machine_applied(examination->machine) + 1,
                            offer.queue, examination->entry->time);
        difference->is_exchange = act->type == KZ_LEAVE;
        KZ_ARRAY_PUSH(difference->acts, act);
        (void)kz_outcomes_add_effect(outcomes, difference, stage, application, kindergarten);
        (void)kz_outcomes_add_effect(outcomes, difference, KZ_LOSS_OPEN,
                                     next->list.items[0]->number, kindergarten);
    }
    kz_distribution_finish(&distribution);
}

static void examine_outside_order(struct examination *examination, const struct kz_act *act)
{
    const struct kz_entry *entry = examination->entry;
    const struct kz_change_log *log = examination->offers->log;
    const struct kz_application_view *child = &examination->child;
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, (uint32_t)kz_record_application(entry));
    if (subject == NULL ||
        !kz_machine_application(examination->machine, subject->number, &examination->child))
        return;

    if (entry->type == KZ_ATTEND && subject->facts.is_live)
        compare_with_next(examination, act, subject->number, entry->attend.kindergarten,
                          KZ_GAIN_RECORDED);
    if (entry->type == KZ_IDENTIFY &&
        memcmp(entry->identify.child, child->child, KZ_ID_SIZE) != 0) {
        if (child->attends != 0)
            compare_with_next(examination, act, subject->number, child->attends, KZ_GAIN_FINAL);
        else if (child->state == KZ_CALLED || child->state == KZ_REFERRED)
            compare_with_next(examination, act, subject->number, child->kindergarten, KZ_GAIN_HELD);
    }
    if (entry->type == KZ_LEAVE && subject->successor != 0 &&
        log->now - subject->exchanged_at <= log->period_ms)
        compare_with_next(examination, act, subject->successor, subject->exchanged_place,
                          KZ_GAIN_FINAL);
    struct kz_lapse_view lapse;
    if (entry->type == KZ_RENEW &&
        kz_machine_lapse(examination->machine, subject->number, &lapse) &&
        lapse.outcome == KZ_RENEWAL_REFERRED)
        compare_with_next(examination, act, subject->number, lapse.kindergarten, KZ_GAIN_HELD);
}

uint32_t kz_offers_examine(struct kz_offers *offers, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_act *act)
{
    enum kz_entry_type type = entry->type;
    if (act != NULL && type != KZ_APPLICATION && act->application != 0)
        examine_outside_order(&(struct examination){offers, machine, .entry = entry}, act);
    if (type != KZ_GRANT && type != KZ_CLAIM && type != KZ_TRANSFER) return 0;

    struct examination examination = {offers, machine, .entry = entry};
    uint64_t number = kz_record_application(entry);
    struct kz_territory_changes *territory =
        kz_change_log_territory(offers->log, kz_machine_application_territory(machine, number));
    if (!territory->has_changes) return 0;
    if (!kz_attribution_is_acceptable(machine, entry) ||
        !kz_machine_application(machine, number, &examination.child))
        return 0;

    if (type == KZ_GRANT) return examine_grant(&examination, territory);
    if (type == KZ_TRANSFER)
        examine_transfer(&examination);
    else if (!kz_facts_is_claim_by_grant(machine, entry))
        (void)compare_open_places(&examination, KZ_OFFER_CLAIM, entry->claim.kindergarten);
    return (uint32_t)kz_machine_applied(machine) + 1;
}
