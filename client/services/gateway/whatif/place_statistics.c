/* SPDX-License-Identifier: Apache-2.0 */
/* Statistics on a territory's kindergarten places. Each free place is tracked from the day on which
 * it is reported until it is given to a child. */
#include "client/services/gateway/whatif/place_statistics.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"

#include <stdlib.h>
#include <string.h>

static int32_t local_date(const struct kz_place_statistics *tally, const struct kz_machine *machine,
                          int64_t time)
{
    struct kz_territory_fields territory = {.utc_offset_minutes = 0};
    struct kz_policy_fields policy;
    int32_t minutes = 0;

    (void)kz_machine_territory(machine, tally->territory, &territory, &policy);
    return kz_date_at(time, territory.utc_offset_minutes, &minutes);
}

static int32_t today(const struct kz_place_statistics *tally, const struct kz_machine *machine)
{
    return local_date(tally, machine, kz_machine_time(machine));
}

/* ---- Free places ---- */

static void add_places(struct kz_place_statistics *tally, struct kz_free_place place,
                       uint32_t count)
{
    if (tally->capacity - tally->count < count) {
        tally->capacity = 2 * tally->capacity + count;
        tally->free = realloc(tally->free, tally->capacity * sizeof *tally->free);
        KZ_ASSERT(tally->free != NULL);
    }
    while (count-- > 0)
        tally->free[tally->count++] = place;
}

static void remove_place(struct kz_place_statistics *tally, uint32_t place)
{
    tally->count--;
    memmove(&tally->free[place], &tally->free[place + 1],
            (tally->count - place) * sizeof *tally->free);
}

static bool is_equivalent(const struct kz_free_place *a, const struct kz_free_place *b)
{
    return a->kindergarten == b->kindergarten && a->birth_year == b->birth_year &&
           a->kind == b->kind;
}

/* Removes a kindergarten place that was given to a child, and records how many days it was vacant.
 * Of several equivalent places, the one that has been vacant for the longest is taken. */
static void give_place(struct kz_place_statistics *tally, struct kz_free_place taken)
{
    uint32_t place = 0;
    while (!is_equivalent(&tally->free[place], &taken))
        KZ_ASSERT(++place < tally->count);
    int32_t days = taken.since - tally->free[place].since;
    tally->vacancy_histogram[days < KZ_VACANT_DAYS_MAX ? days : KZ_VACANT_DAYS_MAX]++;
    remove_place(tally, place);
}

/* Removes COUNT free places that a kindergarten had reported and has now withdrawn. Among the
 * places with the same kindergarten and queue as PLACE, the newest are removed first. */
static void retract_places(struct kz_place_statistics *tally, struct kz_free_place place,
                           uint32_t count)
{
    for (uint32_t i = tally->count; i > 0 && count > 0; i--) {
        if (!is_equivalent(&tally->free[i - 1], &place)) continue;
        remove_place(tally, i - 1);
        count--;
    }
    KZ_ASSERT(count == 0);
}

static void close_kindergarten(struct kz_place_statistics *tally, uint32_t kindergarten)
{
    for (uint32_t i = tally->count; i > 0; i--)
        if (tally->free[i - 1].kindergarten == kindergarten) remove_place(tally, i - 1);
}

/* ---- Referrals ---- */

static void begin_referral(struct kz_place_statistics *tally, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_machine_change *change)
{
    struct kz_application_view view;
    const struct kz_queue_id *queue = &change->after.queue;

    (void)kz_machine_application(machine, change->application, &view);
    if (entry->type == KZ_GRANT || view.by_grant)
        tally->by_turn++;
    else
        tally->by_speed++;
    give_place(tally, (struct kz_free_place){view.kindergarten, queue->birth_year, queue->kind,
                                             today(tally, machine)});
}

/* Updates the statistics when a child's referral (its reservation of a kindergarten place) ends.
 * The place normally becomes free again (rule R24). It does not if the child was enrolled, if the
 * place turned out not to exist (rule R37), or if the kindergarten is closed. */
static void end_referral(struct kz_place_statistics *tally, const struct kz_machine *machine,
                         const struct kz_entry *entry, const struct kz_machine_change *change)
{
    const struct kz_queue_id *queue = &change->before.queue;
    struct kz_kindergarten_fields kindergarten = {.open = false};

    (void)kz_machine_kindergarten(machine, change->before.kindergarten, &kindergarten);
    if (change->after.state == KZ_ENROLLED) return;
    tally->returned++;
    if (entry->type == KZ_REVOKE) return;
    if (!kindergarten.open) return;
    add_places(tally,
               (struct kz_free_place){kindergarten.kindergarten, queue->birth_year, queue->kind,
                                      today(tally, machine)},
               1);
}

/* ---- Transfers. Only a single takes or frees a place (R49, R50) ---- */

static uint32_t *single_of(struct kz_place_statistics *tally, uint64_t application)
{
    uint32_t *destination = kz_count_map_at(&tally->singles, (uint32_t)application);
    KZ_ASSERT(destination != NULL);
    return destination;
}

/* Records whether APPLICATION is in a single, and returns its destination if so, or else 0. */
static uint32_t note_transfer(struct kz_place_statistics *tally, const struct kz_machine *machine,
                              uint64_t application, uint32_t destination)
{
    struct kz_transfer_fields members;
    bool is_single = kz_machine_transfer(machine, application, &members) && members.partner == 0;

    return *single_of(tally, application) = is_single ? destination : 0;
}

/* Follows the place of a transfer that CHANGE begins or ends. A completed single frees the place
 * that the child left. A cancelled one returns the place that it took, unless that was revoked. */
static void count_transfer(struct kz_place_statistics *tally, const struct kz_machine *machine,
                           const struct kz_entry *entry, const struct kz_machine_change *change)
{
    const struct kz_machine_standing *before = &change->before;
    const struct kz_machine_standing *after = &change->after;
    struct kz_kindergarten_fields kindergarten;
    struct kz_free_place place = {0, after->queue.birth_year, after->queue.kind,
                                  today(tally, machine)};

    if (after->destination != 0) {
        place.kindergarten = note_transfer(tally, machine, change->application, after->destination);
        if (place.kindergarten != 0) give_place(tally, place);
        return;
    }
    if (*single_of(tally, change->application) == 0 || entry->type == KZ_REVOKE) return;
    place.kindergarten =
        after->attends == before->destination ? before->attends : before->destination;
    if (kz_machine_kindergarten(machine, place.kindergarten, &kindergarten) && kindergarten.open)
        add_places(tally, place, 1);
}

/* ---- Changes of applications ---- */

static void count_changes(struct kz_place_statistics *tally, const struct kz_machine *machine,
                          const struct kz_entry *entry)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;

    while (kz_machine_next_change(machine, &cursor, &change)) {
        bool was_referred =
            change.before.queue.territory != 0 && change.before.state == KZ_REFERRED;
        bool is_referred = change.after.state == KZ_REFERRED;
        if (change.after.queue.territory != tally->territory) continue;
        if (change.before.destination != change.after.destination)
            count_transfer(tally, machine, entry, &change);
        if (was_referred == is_referred) continue;
        if (is_referred)
            begin_referral(tally, machine, entry, &change);
        else
            end_referral(tally, machine, entry, &change);
    }
}

/* ---- Public functions ---- */

void kz_place_statistics_begin(struct kz_place_statistics *tally, const struct kz_machine *machine,
                               uint32_t territory)
{
    struct kz_places_view places;
    struct kz_application_view view;
    uint64_t cursor = 0;
    uint64_t number = 0;

    *tally = (struct kz_place_statistics){.territory = territory};
    while (kz_machine_next_places(machine, territory, &cursor, &places))
        add_places(tally,
                   (struct kz_free_place){places.kindergarten, places.birth_year, places.kind,
                                          today(tally, machine)},
                   places.free_places);
    while ((number = kz_machine_next_application_in(machine, territory, number)) != 0) {
        (void)kz_machine_application(machine, number, &view);
        if (view.destination != 0) (void)note_transfer(tally, machine, number, view.destination);
    }
}

void kz_place_statistics_update(struct kz_place_statistics *tally, const struct kz_machine *machine,
                                const struct kz_entry *entry)
{
    const struct kz_places_fields *fields = &entry->places;
    struct kz_kindergarten_fields kindergarten;
    struct kz_free_place place;

    switch (entry->type) {
    case KZ_VACANCY:
    case KZ_RETRACT:
        if (!kz_machine_kindergarten(machine, fields->kindergarten, &kindergarten)) return;
        if (kindergarten.territory != tally->territory) return;
        place = (struct kz_free_place){fields->kindergarten, fields->birth_year, fields->kind,
                                       today(tally, machine)};
        if (entry->type == KZ_VACANCY)
            add_places(tally, place, (uint32_t)fields->places);
        else
            retract_places(tally, place, (uint32_t)fields->places);
        break;
    case KZ_KINDERGARTEN:
        if (!entry->kindergarten.open) close_kindergarten(tally, entry->kindergarten.kindergarten);
        break;
    default: count_changes(tally, machine, entry);
    }
}

int32_t kz_place_statistics_vacant_days(const struct kz_place_statistics *tally,
                                        const struct kz_machine *machine, int64_t end,
                                        uint64_t tenths)
{
    uint64_t days[KZ_VACANT_DAYS_MAX + 1];
    uint64_t all = 0;
    uint64_t sum = 0;
    int32_t now = local_date(tally, machine, end);

    memcpy(days, tally->vacancy_histogram, sizeof days);
    for (uint32_t i = 0; i < tally->count; i++) {
        int32_t age = now - tally->free[i].since;
        days[age < KZ_VACANT_DAYS_MAX ? age : KZ_VACANT_DAYS_MAX]++;
    }
    for (int32_t i = 0; i <= KZ_VACANT_DAYS_MAX; i++)
        all += days[i];
    for (int32_t i = 0; i <= KZ_VACANT_DAYS_MAX; i++) {
        sum += days[i];
        if (all > 0 && 10 * sum >= all * tenths) return i;
    }
    return -1;
}

void kz_place_statistics_finish(struct kz_place_statistics *tally)
{
    kz_count_map_finish(&tally->singles);
    free(tally->free);
}
