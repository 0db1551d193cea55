/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that an entry changes only its own territory, and that the queries about one territory or
 * kindergarten return its part of the general ones. */
#include "tests/statemachine/rules/check_territories.h"

#include "statemachine/base/xxh3_hash.h"

#define DUE_MAX 64
#define DAY_MS  INT64_C(86400000)

#define MIX(hash, ...) \
    kz_hash64((const int64_t[]){__VA_ARGS__}, sizeof((const int64_t[]){__VA_ARGS__}), (hash))

static uint64_t mix_places(uint64_t hash, const struct kz_places_view *places)
{
    return MIX(hash, places->kindergarten, places->birth_year, places->kind, places->reported,
               (int64_t)places->bulletin, places->free_places);
}

static uint64_t hash_places(const struct kz_machine *machine,
                            const struct kz_territory_fields *territory,
                            const struct kz_policy_fields *policy)
{
    struct kz_bulletin_view bulletin;
    struct kz_places_view places;
    uint64_t hash = MIX(0, territory->utc_offset_minutes, policy->morning);

    for (uint64_t at = 0; kz_machine_next_places(machine, territory->territory, &at, &places);)
        hash = mix_places(hash, &places);
    for (uint64_t at = 0; kz_machine_next_bulletin(machine, territory->territory, &at, &bulletin);)
        hash = MIX(hash, (int64_t)bulletin.index, bulletin.in_priority, bulletin.last_day,
                   bulletin.free_places, bulletin.calls_due, bulletin.grants);
    return hash;
}

static uint64_t hash_queues(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_application_view view;
    uint64_t hash = 0;

    for (uint64_t number = 0;
         (number = kz_machine_next_application_in(machine, territory, number)) != 0;) {
        (void)kz_machine_application(machine, number, &view);
        hash = MIX(hash, view.position, view.state, view.owed, view.category, view.last_day,
                   view.queue.birth_year, view.queue.kind);
    }
    return hash;
}

static bool kindergartens_have_their_places(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_kindergarten_fields fields;
    struct kz_places_view places;

    for (uint32_t cursor = 0; kz_machine_next_kindergarten(machine, territory, &cursor, &fields);) {
        uint64_t expected = 0;
        uint64_t found = 0;
        for (uint64_t at = 0; kz_machine_next_places(machine, territory, &at, &places);)
            if (places.kindergarten == fields.kindergarten)
                expected = mix_places(expected, &places);
        for (uint64_t at = 0;
             kz_machine_next_places_at(machine, fields.kindergarten, &at, &places);)
            found = mix_places(found, &places);
        if (found != expected) return false;
    }
    return true;
}

static bool queues_have_their_places(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_queue_view queue;
    struct kz_places_view places;

    for (uint32_t i = 1; kz_machine_queue_at(machine, i, &queue); i++) {
        uint64_t expected = 0;
        uint64_t found = 0;
        if (queue.id.territory != territory) continue;
        for (uint64_t at = 0; kz_machine_next_places(machine, territory, &at, &places);)
            if (places.birth_year == queue.id.birth_year && places.kind == queue.id.kind)
                expected = mix_places(expected, &places);
        for (uint64_t at = 0; kz_machine_next_places_for(machine, queue.id, &at, &places);)
            found = mix_places(found, &places);
        if (found != expected) return false;
    }
    return true;
}

static uint64_t hash_due(const struct kz_machine *machine, uint32_t territory,
                         const struct kz_entry *due, uint32_t count)
{
    uint64_t hash = 0;

    for (uint32_t i = 0; i < count; i++)
        if (kz_machine_territory_of(machine, &due[i]) == territory)
            hash = MIX(hash, due[i].type, due[i].time, (int64_t)kz_record_application(&due[i]));
    return hash;
}

static bool has_its_due_entries(const struct kz_machine *machine, uint32_t territory, int64_t time)
{
    static struct kz_entry all[DUE_MAX];
    static struct kz_entry own[DUE_MAX];
    uint32_t count = kz_machine_due(machine, time, all, DUE_MAX);
    uint32_t own_count = kz_machine_due_in(machine, territory, time, own, DUE_MAX);
    uint64_t expected = hash_due(machine, territory, all, count);
    bool is_daily = count > 0 && (all[0].type == KZ_MORNING || all[0].type == KZ_PUBLISH);

    for (uint32_t i = 0; i < own_count; i++)
        if (kz_machine_territory_of(machine, &own[i]) != territory) return false;
    /* The daily entries of other territories hide this one's grants from the general query. */
    if (count == DUE_MAX || (is_daily && expected == 0)) return true;
    return hash_due(machine, territory, own, own_count) == expected;
}

/* Compares kz_machine_open_places() with the result that ENTRY, a `claim`, would get now. */
static bool open_places_match_claim(const struct kz_machine *machine, const struct kz_entry *entry)
{
    enum kz_result result = kz_machine_validate(machine, entry);
    struct kz_application_view application;
    struct kz_open_places open = {.count = 0};
    struct kz_places_view places;
    uint64_t cursor = 0;
    uint64_t count = 0;
    bool is_open = false;

    if (!kz_machine_application(machine, entry->claim.application, &application)) return true;
    bool may_claim = kz_machine_open_places(machine, &application, &open);
    while (kz_machine_next_places_for(machine, application.queue, &cursor, &places)) {
        if (places.bulletin != 0 || places.reported) continue;
        count += places.free_places;
        is_open = is_open || places.kindergarten == entry->claim.kindergarten;
    }
    if (may_claim && open.count != count) return false;
    if (result == KZ_RESULT_OK) return may_claim || application.state == KZ_CALLED;
    return !may_claim ||
           (result != KZ_RESULT_WRONG_STATE && (result != KZ_RESULT_NO_ACCESS || !is_open));
}

const char *kz_check_territories(struct kz_territory_hashes *hashes,
                                 const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    uint32_t concerned = kz_machine_territory_of(machine, entry);
    int64_t next_due = INT64_MAX;

    if (entry->type == KZ_CLAIM && !open_places_match_claim(machine, entry))
        return "the open places of an application differ from what it can claim";
    for (uint32_t i = 0; kz_machine_territory_at(machine, i + 1, &fields, &policy); i++) {
        if (i == KZ_CHECKED_TERRITORIES_MAX) return NULL;
        uint32_t number = fields.territory;
        uint64_t places = hash_places(machine, &fields, &policy);
        uint64_t queues = hash_queues(machine, number);
        int64_t own_due = kz_machine_next_due_in(machine, number, entry->time);

        if (number != concerned && entry->type != KZ_CALENDAR &&
            (places != hashes->places[i] || queues != hashes->queues[i]))
            return "the entry changed another territory";
        if (places != hashes->places[i] && !kz_machine_may_have_changed_places(machine))
            return "a change of places is not reported";
        if (places != hashes->places[i] && !kindergartens_have_their_places(machine, number))
            return "a kindergarten's places differ from its part of the territory's";
        if (places != hashes->places[i] && !queues_have_their_places(machine, number))
            return "a queue's places differ from its part of the territory's";
        if (!has_its_due_entries(machine, number, entry->time) ||
            !has_its_due_entries(machine, number, entry->time + DAY_MS))
            return "a territory's due entries differ from its part of all";
        hashes->places[i] = places;
        hashes->queues[i] = queues;
        if (own_due < next_due) next_due = own_due;
    }
    return next_due == kz_machine_next_due(machine, entry->time)
               ? NULL
               : "the next due time is not the earliest of the territories'";
}
