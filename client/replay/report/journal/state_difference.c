/* SPDX-License-Identifier: Apache-2.0 */
/* Compares one object in two states of the ledger. In every pair of values, the first is from
 * before the entry and the second from after it. */
#include "client/replay/report/journal/state_difference.h"

#include "client/replay/report/journal/entry_fields.h"
#include "client/replay/report/replaced_values.h"
#include "statemachine/base/assert.h"

#include <string.h>

/* The difference in one object. Its heading is written with the first value that differs. */
struct difference {
    struct kz_phrase *sides;
    const char *subject; /* The heading's key in the group "field", or NULL for no heading. */
    enum kz_value_format format;
    int64_t number;
    struct kz_queue_id queue; /* A part of the heading, unless its birth year is 0. */
    bool is_new;
    bool has_begun[2];
};

/* Writes everything that precedes the value LABEL on one SIDE, and returns that side's phrase. */
static struct kz_phrase *begin_value(struct difference *object, int side, const char *label)
{
    struct kz_phrase *phrase = &object->sides[side];
    kz_phrase_separate(phrase, object->has_begun[side] ? "; " : " | ");
    if (!object->has_begun[side] && object->subject != NULL) {
        kz_phrase_add_message(phrase, "field", object->subject);
        kz_phrase_add(phrase, " ");
        kz_phrase_add_value(phrase, object->format, object->number);
        if (object->queue.birth_year != 0) {
            kz_phrase_add(phrase, ", ");
            kz_phrase_add_queue(phrase, object->queue.birth_year, object->queue.kind);
        }
        kz_phrase_add(phrase, " — ");
    }
    object->has_begun[side] = true;
    kz_phrase_add_label(phrase, label);
    return phrase;
}

static void compare(struct difference *object, const char *label, enum kz_value_format format,
                    int64_t before, int64_t after)
{
    if (before == after && !object->is_new) return;
    if (!object->is_new) kz_phrase_add_value(begin_value(object, 0, label), format, before);
    kz_phrase_add_value(begin_value(object, 1, label), format, after);
}

static void compare_bytes(struct difference *object, const char *label, const uint8_t *before,
                          const uint8_t *after, size_t size)
{
    if (memcmp(before, after, size) == 0) return;
    if (!object->is_new) kz_phrase_add_hex(begin_value(object, 0, label), before, size);
    kz_phrase_add_hex(begin_value(object, 1, label), after, size);
}

static void compare_texts(struct difference *object, const char *label,
                          void (*add)(struct kz_phrase *, struct kz_text), struct kz_text before,
                          struct kz_text after)
{
    if (before.size == after.size &&
        (after.size == 0 || memcmp(before.bytes, after.bytes, after.size) == 0))
        return;
    if (!object->is_new) add(begin_value(object, 0, label), before);
    add(begin_value(object, 1, label), after);
}

/* ---- The object that an entry names ---- */

void kz_state_difference_territory(struct kz_phrase sides[static 2], uint32_t number)
{
    struct difference object = {sides, "territory", .number = number};
    struct kz_territory_fields before = {0};
    struct kz_territory_fields after = {0};
    struct kz_policy_fields policies[2] = {{0}};
    object.is_new = !kz_machine_territory(sides[0].machine, number, &before, &policies[0]);
    (void)kz_machine_territory(sides[1].machine, number, &after, &policies[1]);
    compare_texts(&object, "name", kz_phrase_add_quoted, before.name, after.name);
    compare(&object, "utc_offset_minutes", KZ_VALUE_NUMBER, before.utc_offset_minutes,
            after.utc_offset_minutes);

    const struct kz_policy_values settings[2] = {kz_policy_values_of(&policies[0]),
                                                 kz_policy_values_of(&policies[1])};
    for (unsigned i = 0; i < KZ_POLICY_VALUE_COUNT; i++) {
        const struct kz_field *field = kz_policy_values_field(i);
        compare(&object, field->name, kz_entry_fields_format(field), settings[0].values[i],
                settings[1].values[i]);
    }
}

static void compare_kindergarten(struct kz_phrase sides[static 2], uint32_t number)
{
    struct difference object = {sides, "kindergarten", .number = number};
    struct kz_kindergarten_fields before = {0};
    struct kz_kindergarten_fields after = {0};
    object.is_new = !kz_machine_kindergarten(sides[0].machine, number, &before);
    (void)kz_machine_kindergarten(sides[1].machine, number, &after);
    compare_texts(&object, "name", kz_phrase_add_quoted, before.name, after.name);
    compare(&object, "open", KZ_VALUE_FLAG, before.open, after.open);
}

static void compare_actor(struct kz_phrase sides[static 2], uint32_t number)
{
    struct difference object = {sides, "number", .number = number};
    struct kz_actor_fields before = {0};
    struct kz_actor_fields after = {0};
    object.is_new = !kz_machine_actor(sides[0].machine, number, &before);
    (void)kz_machine_actor(sides[1].machine, number, &after);
    compare(&object, "role", KZ_VALUE_ROLE, before.role, after.role);
    compare(&object, "territory", KZ_VALUE_SCOPE, before.territory, after.territory);
    compare(&object, "kindergarten", KZ_VALUE_KINDERGARTEN, before.kindergarten,
            after.kindergarten);
    compare_bytes(&object, "key_hash", before.key_hash, after.key_hash, KZ_HASH_SIZE);
}

static void compare_day(struct kz_phrase sides[static 2], uint32_t territory, int32_t date)
{
    struct difference object = {sides, "date", KZ_VALUE_DATE, .number = date};
    compare(&object, "working", KZ_VALUE_FLAG,
            kz_machine_is_working_day(sides[0].machine, territory, date),
            kz_machine_is_working_day(sides[1].machine, territory, date));
}

static void compare_details(struct kz_phrase sides[static 2], const struct kz_details_fields *entry)
{
    struct difference object = {.sides = sides};
    struct kz_text contents[2] = {{0}};
    uint64_t indexes[2];
    for (int side = 0; side < 2; side++)
        indexes[side] = kz_machine_details(sides[side].machine, entry->territory,
                                           entry->kindergarten, &contents[side]);
    compare(&object, "details_entry", KZ_VALUE_OPTIONAL_NUMBER, (int64_t)indexes[0],
            (int64_t)indexes[1]);
    compare_texts(&object, "content", kz_entry_fields_describe_content, contents[0], contents[1]);
}

/* Compares how many free places of TERRITORY are in each stage. */
static void compare_stages(struct kz_phrase sides[static 2], uint32_t territory)
{
    enum { REPORTED, PUBLISHED, IN_PRIORITY, OPEN, STAGE_COUNT };
    static const char *const labels[STAGE_COUNT] = {"reported_places", "published_places",
                                                    "priority_places", "open_places"};
    struct difference object = {sides, "territory", .number = territory};
    int64_t counts[2][STAGE_COUNT] = {{0}};
    for (int side = 0; side < 2; side++) {
        struct kz_places_view places;
        struct kz_bulletin_view bulletin;
        uint64_t cursor = 0;
        while (kz_machine_next_places(sides[side].machine, territory, &cursor, &places))
            if (places.bulletin == 0)
                counts[side][places.reported ? REPORTED : OPEN] += places.free_places;
        cursor = 0;
        while (kz_machine_next_bulletin(sides[side].machine, territory, &cursor, &bulletin))
            counts[side][bulletin.in_priority ? IN_PRIORITY : PUBLISHED] += bulletin.free_places;
    }
    for (int stage = 0; stage < STAGE_COUNT; stage++)
        compare(&object, labels[stage], KZ_VALUE_NUMBER, counts[0][stage], counts[1][stage]);
}

void kz_state_difference_named_object(struct kz_phrase sides[static 2],
                                      const struct kz_entry *entry)
{
    KZ_ASSERT(kz_machine_applied(sides[0].machine) + 1 == kz_machine_applied(sides[1].machine));
    switch (entry->type) {
    case KZ_TERRITORY: kz_state_difference_territory(sides, entry->territory.territory); break;
    case KZ_POLICY: kz_state_difference_territory(sides, entry->policy.territory); break;
    case KZ_KINDERGARTEN: compare_kindergarten(sides, entry->kindergarten.kindergarten); break;
    case KZ_ACTOR: compare_actor(sides, entry->actor_entry.number); break;
    case KZ_CALENDAR: compare_day(sides, 0, entry->calendar.date); break;
    case KZ_LOCAL_CALENDAR:
        compare_day(sides, entry->local_calendar.territory, entry->local_calendar.date);
        break;
    case KZ_DETAILS: compare_details(sides, &entry->details); break;
    case KZ_PUBLISH:
    case KZ_MORNING: compare_stages(sides, entry->clock.territory); break;
    case KZ_VERSION_ENTRY:
        compare(&(struct difference){.sides = sides}, "rules", KZ_VALUE_NUMBER,
                kz_machine_rules(sides[0].machine), kz_machine_rules(sides[1].machine));
        break;
    default: break; /* The state machine lists the applications and places that changed. */
    }
}

/* ---- Applications and free places ---- */

static void compare_code(struct difference *object, uint64_t number)
{
    static const char *const names[] = {"old_code", "new_code"};
    static const uint8_t none[KZ_ID_SIZE];
    uint8_t secrets[2][KZ_ID_SIZE] = {{0}};
    for (int side = 0; side < 2; side++)
        (void)kz_machine_secret(object->sides[side].machine, number, secrets[side]);
    if (memcmp(secrets[0], secrets[1], KZ_ID_SIZE) == 0) return;
    for (int side = 0; side < 2; side++) {
        bool has_code = memcmp(secrets[side], none, KZ_ID_SIZE) != 0;
        kz_phrase_add_message(begin_value(object, side, "code"), "value",
                              has_code ? names[side] : "no_code");
    }
}

void kz_state_difference_application(struct kz_phrase sides[static 2], uint64_t number)
{
    struct difference object = {sides, "application", .number = (int64_t)number};
    struct kz_application_view before = {0};
    struct kz_application_view after = {0};
    object.is_new = !kz_machine_application(sides[0].machine, number, &before);
    (void)kz_machine_application(sides[1].machine, number, &after);
    compare(&object, "application_state", KZ_VALUE_STATE, before.state, after.state);
    compare(&object, "position", KZ_VALUE_OPTIONAL_NUMBER, before.position, after.position);
    compare(&object, "category", KZ_VALUE_CATEGORY, before.category, after.category);
    compare(&object, "applied_at", KZ_VALUE_TIME, before.applied_at, after.applied_at);
    if (object.is_new) return;

    compare(&object, "birth_year", KZ_VALUE_NUMBER, before.queue.birth_year,
            after.queue.birth_year);
    compare(&object, "kind", KZ_VALUE_KIND, before.queue.kind, after.queue.kind);
    compare(&object, "owed", KZ_VALUE_FLAG, before.owed, after.owed);
    compare(&object, "unused", KZ_VALUE_NUMBER, before.unused, after.unused);
    compare(&object, "referral", KZ_VALUE_KINDERGARTEN, before.kindergarten, after.kindergarten);
    compare(&object, "attends", KZ_VALUE_KINDERGARTEN, before.attends, after.attends);
    compare(&object, "destination", KZ_VALUE_KINDERGARTEN, before.destination, after.destination);
    compare(&object, "confirmed", KZ_VALUE_FLAG, before.confirmed, after.confirmed);
    compare(&object, "last_day", KZ_VALUE_OPTIONAL_DATE, before.last_day, after.last_day);
    compare(&object, "until", KZ_VALUE_OPTIONAL_DATE, before.until, after.until);
    compare(&object, "twin", KZ_VALUE_OPTIONAL_NUMBER, (int64_t)before.twin, (int64_t)after.twin);
    compare_bytes(&object, "child", before.child, after.child, KZ_ID_SIZE);
    compare_code(&object, number);
    if (memcmp(before.wishes, after.wishes, sizeof after.wishes) == 0) return;
    kz_phrase_add_wishes(begin_value(&object, 0, "wishes"), before.wishes);
    kz_phrase_add_wishes(begin_value(&object, 1, "wishes"), after.wishes);
}

static int64_t count_places(const struct kz_machine *machine, uint32_t kindergarten,
                            struct kz_queue_id queue)
{
    struct kz_places_view places;
    uint64_t cursor = 0;
    int64_t count = 0;
    while (kz_machine_next_places_at(machine, kindergarten, &cursor, &places))
        if (places.birth_year == queue.birth_year && places.kind == queue.kind)
            count += places.free_places;
    return count;
}

void kz_state_difference_places(struct kz_phrase sides[static 2], uint32_t kindergarten,
                                struct kz_queue_id queue)
{
    struct difference object = {sides, "kindergarten", .number = kindergarten, .queue = queue};
    compare(&object, "free_places", KZ_VALUE_NUMBER,
            count_places(sides[0].machine, kindergarten, queue),
            count_places(sides[1].machine, kindergarten, queue));
}
