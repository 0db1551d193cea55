/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-village, which generates the ledger of a fictional village from September 2020 to June
 * 2021, as JSON Lines for `kezek-audit import`. It gives the demonstration children whose positions
 * have months of history.
 *
 * The seed determines who applies, which places become free, and which families claim one in time.
 * The real state machine decides everything else, as it would in a cluster. With the argument
 * `by-wishes`, the village assigns its places by wishes.
 *
 * The audit lists even an honest privilege if it decides a place within 30 days. To leave the
 * planted abuse as the only finding, places and privileges have separate seasons.
 */
#include "client/common/json/json_lines.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"
#include "statemachine/rules/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TERRITORY          2
#define UTC_OFFSET_MINUTES 360
#define FIRST_KINDERGARTEN 501
#define KINDERGARTENS      5
#define YOUNGEST           2019 /* The latest of the YEARS birth years. */
#define YEARS              4
#define REGISTER_SIZE      240 /* The number of applications that predate the ledger. */
#define DUE_MAX            64
#define MORNING            (7 * 60) /* These three times are in minutes after local midnight. */
#define OFFICE_OPENS       (9 * 60)
#define EVENING            (18 * 60)

/* The seasons repeat after CYCLE_DAYS, and are counted in days before the end of a cycle. The pause
 * before the privileges lets the last referrals end, because a returned place is given again. */
#define CYCLE_DAYS       115
#define PRIVILEGES_BEGIN 95
#define PRIVILEGES_END   86
#define PLACES_BEGIN     54

struct village {
    bool by_wishes;
    struct kz_machine *machine;
    uint64_t index;
    uint64_t random; /* The state of the random number generator. */
    int32_t date;
    int32_t minutes; /* The current local time, in minutes after midnight. */
    bool gives_privileges;
};

/* ---- Random numbers ---- */

/* Returns the next number from the SplitMix64 generator, which works well with any seed. */
static uint64_t random_next(struct village *village)
{
    uint64_t mixed = village->random += 0x9e3779b97f4a7c15;
    mixed = (mixed ^ mixed >> 30) * 0xbf58476d1ce4e5b9;
    mixed = (mixed ^ mixed >> 27) * 0x94d049bb133111eb;
    return mixed ^ mixed >> 31;
}

static uint32_t random_below(struct village *village, uint32_t bound)
{
    return (uint32_t)(random_next(village) % bound);
}

static bool happens(struct village *village, uint32_t percent)
{
    return random_below(village, 100) < percent;
}

static void random_bytes(struct village *village, uint8_t *out, size_t size)
{
    for (size_t i = 0; i < size; i++)
        out[i] = (uint8_t)random_next(village);
}

/* ---- Entries ---- */

static int64_t now(const struct village *village)
{
    return ((int64_t)village->date * 1440 + village->minutes - UTC_OFFSET_MINUTES) * 60000;
}

/* Applies ENTRY to the state machine at the current time, and prints it as a JSON line. */
static void append(struct village *village, struct kz_entry entry)
{
    char line[KZ_LINE_SIZE_MAX];
    struct kz_outcome outcome;
    entry.time = now(village);
    enum kz_status status = kz_machine_apply(village->machine, ++village->index, &entry, &outcome);
    KZ_ASSERT(status == KZ_OK);
    (void)kz_line_format(village->index, 1, &entry, outcome.result, line);
    (void)puts(line);
}

/* Sets the local time to MINUTES after midnight, and appends the clock entries that are then due
 * (`publish`, `morning` and `grant`). */
static void advance_clock(struct village *village, int32_t minutes)
{
    struct kz_entry due[DUE_MAX];
    uint32_t count;
    village->minutes = minutes;
    while ((count = kz_machine_due(village->machine, now(village), due, DUE_MAX)) > 0) {
        for (uint32_t i = 0; i < count; i++)
            append(village, due[i]);
    }
}

/* If the village assigns places by wishes, appends the grants that are due now. With that policy,
 * an open place is assigned as soon as a family wishes for it. */
static void assign_by_wishes(struct village *village)
{
    if (village->by_wishes) advance_clock(village, village->minutes);
}

static void enable_wishes(struct village *village)
{
    struct kz_territory_fields territory;
    struct kz_entry entry = {.type = KZ_POLICY};

    append(village, (struct kz_entry){.type = KZ_VERSION_ENTRY, .version = {.rules = 4}});
    (void)kz_machine_territory(village->machine, TERRITORY, &territory, &entry.policy);
    entry.policy.by_wishes = KZ_SETTING_ON;
    entry.policy.protect_deadlines = KZ_SETTING_OMITTED;
    append(village, entry);
}

static void set_up_village(struct village *village)
{
    static const char *const names[KINDERGARTENS] = {"Балапан", "Күншуақ", "Айгөлек", "Қарлығаш",
                                                     "Ертегі"};
    static const char name[] = "Көктал";
    append(village, (struct kz_entry){.type = KZ_MEMBERSHIP});
    append(village, (struct kz_entry){.type = KZ_VERSION_ENTRY, .version = {.rules = 2}});
    append(village, (struct kz_entry){.type = KZ_TERRITORY,
                                      .territory = {.territory = TERRITORY,
                                                    .name = {name, sizeof name - 1},
                                                    .utc_offset_minutes = UTC_OFFSET_MINUTES}});
    for (uint32_t i = 0; i < KINDERGARTENS; i++) {
        append(village,
               (struct kz_entry){.type = KZ_KINDERGARTEN,
                                 .kindergarten = {.kindergarten = FIRST_KINDERGARTEN + i,
                                                  .territory = TERRITORY,
                                                  .name = {names[i], (uint16_t)strlen(names[i])},
                                                  .open = true}});
    }
    if (village->by_wishes) enable_wishes(village);
}

/* ---- Actions of families and staff ---- */

/* With a probability of 70 %, submits wishes for three kindergartens with consecutive numbers,
 * which represent neighbouring kindergartens. */
static void wish(struct village *village, uint64_t application)
{
    struct kz_entry entry = {.type = KZ_WISH, .wish = {.application = application}};
    uint32_t first = random_below(village, KINDERGARTENS);

    for (uint32_t i = 0; i < 3; i++)
        entry.wish.kindergartens[i] = FIRST_KINDERGARTEN + (first + i) % KINDERGARTENS;
    if (happens(village, 70)) append(village, entry);
}

/* Appends the application of a new child. AGE_DAYS is the number of days since the family applied,
 * or 0 if it applies now. */
static void add_application(struct village *village, int32_t age_days)
{
    struct kz_entry entry = {.type = KZ_APPLICATION};
    struct kz_application_fields *fields = &entry.application;
    fields->territory = TERRITORY;
    fields->birth_year = (uint16_t)(YOUNGEST - random_below(village, YEARS));
    fields->kind = happens(village, 5) ? KZ_CORRECTIONAL : KZ_ORDINARY;
    fields->category = KZ_GENERAL;
    random_bytes(village, fields->child, sizeof fields->child);
    random_bytes(village, fields->secret_hash, sizeof fields->secret_hash);
    if (age_days > 0) {
        fields->has_applied_at = true;
        fields->applied_at = now(village) - (int64_t)age_days * 86400000;
    }
    append(village, entry);
    if (village->by_wishes) wish(village, village->index);
    assign_by_wishes(village);
}

static void act(struct village *village, enum kz_entry_type type, uint64_t application)
{
    append(village, (struct kz_entry){.type = type, .application_only = {application}});
}

/* Gives APPLICATION a privileged category, as a clerk does after seeing the supporting document. */
static void reclassify(struct village *village, uint64_t application)
{
    struct kz_entry entry = {.type = KZ_RECLASSIFY};
    entry.reclassify.application = application;
    entry.reclassify.category = happens(village, 15) ? KZ_OUT_OF_TURN : KZ_FIRST_PRIORITY;
    random_bytes(village, entry.reclassify.evidence, sizeof entry.reclassify.evidence);
    append(village, entry);
}

/* Claims the first place that the rules allow for APPLICATION, if there is one. The search starts
 * at a random kindergarten. */
static void claim(struct village *village, uint64_t application)
{
    uint32_t first = random_below(village, KINDERGARTENS);
    for (uint32_t i = 0; i < KINDERGARTENS; i++) {
        struct kz_entry entry = {.type = KZ_CLAIM, .time = now(village)};
        entry.claim.application = application;
        entry.claim.kindergarten = FIRST_KINDERGARTEN + (first + i) % KINDERGARTENS;
        if (kz_machine_validate(village->machine, &entry) != KZ_RESULT_OK) continue;
        append(village, entry);
        return;
    }
}

/* Simulates one day of CHILD's family. The argument of happens() is a probability in percent. */
static void simulate_family(struct village *village, const struct kz_application_view *child)
{
    switch (child->state) {
    case KZ_WAITING:
        if (village->gives_privileges && child->category == KZ_GENERAL && child->position > 30 &&
            happens(village, 2))
            reclassify(village, child->number);
        else if (random_below(village, 2000) == 0)
            act(village, KZ_WITHDRAW, child->number);
        else if (child->position < 20 && random_below(village, 500) == 0)
            act(village, KZ_REST, child->number);
        else if (happens(village, 2))
            claim(village, child->number); /* Tries to get a place that is open to all. */
        break;
    case KZ_CALLED:
        if (happens(village, 45)) claim(village, child->number);
        break;
    case KZ_RESTING:
        if (happens(village, 5)) act(village, KZ_READY, child->number);
        break;
    case KZ_REFERRED:
        if (happens(village, 40))
            act(village, KZ_ENROL, child->number);
        else if (happens(village, 4))
            act(village, KZ_DECLINE, child->number);
        break;
    default: break;
    }
}

static void report_places(struct village *village)
{
    struct kz_entry entry = {.type = KZ_VACANCY};
    entry.places.kindergarten = FIRST_KINDERGARTEN + random_below(village, KINDERGARTENS);
    entry.places.birth_year = (uint16_t)(YOUNGEST - random_below(village, YEARS));
    entry.places.kind = KZ_ORDINARY;
    entry.places.places = 1 + (int32_t)random_below(village, 3);
    append(village, entry);
}

static void simulate_day(struct village *village, int32_t days_left)
{
    bool is_workday = kz_date_weekday(village->date) < 5;
    int32_t season = days_left % CYCLE_DAYS;

    village->gives_privileges = is_workday && season > PRIVILEGES_END && season <= PRIVILEGES_BEGIN;
    advance_clock(village, MORNING);
    village->minutes = OFFICE_OPENS;
    uint64_t number = 0;
    while ((number = kz_machine_next_application(village->machine, number)) != 0) {
        struct kz_application_view child;
        if (kz_machine_application(village->machine, number, &child))
            simulate_family(village, &child);
        assign_by_wishes(village);
        village->minutes += happens(village, 10) && village->minutes < EVENING - 60;
    }
    for (uint32_t i = random_below(village, 4); i > 0; i--)
        add_application(village, 0);
    if (is_workday && season <= PLACES_BEGIN && happens(village, 80)) report_places(village);
    advance_clock(village, EVENING);
}

int main(int argc, char **argv)
{
    bool asks_for_help = argc == 2 && strcmp(argv[1], "--help") == 0;
    bool by_wishes = argc == 3 && strcmp(argv[2], "by-wishes") == 0;
    char *end_of_seed = NULL;
    uint64_t seed = argc >= 2 ? strtoull(argv[1], &end_of_seed, 10) : 0;
    if ((argc != 2 && !by_wishes) || end_of_seed == argv[1] || *end_of_seed != '\0') {
        (void)fputs("usage: kezek-village SEED [by-wishes]\n"
                    "Prints the ledger of a fictional village for `kezek-audit import`.\nEach SEED "
                    "gives a different ledger.\n",
                    asks_for_help ? stdout : stderr);
        return asks_for_help ? 0 : 2;
    }
    struct village village = {
        .by_wishes = by_wishes,
        .machine = kz_machine_create(&kz_allocator_system, 1),
        .random = seed,
        .date = kz_date_from_civil(2020, 9, 1),
        .minutes = OFFICE_OPENS,
    };
    set_up_village(&village);
    for (int i = 0; i < REGISTER_SIZE; i++)
        add_application(&village, 1 + (int32_t)random_below(&village, 700));
    int32_t end = kz_date_from_civil(2021, 6, 9);
    for (village.date++; village.date < end; village.date++)
        simulate_day(&village, end - village.date);
    kz_machine_destroy(village.machine);
    if (fflush(stdout) == 0 && ferror(stdout) == 0) return 0;
    (void)fputs("kezek-village: cannot write to standard output\n", stderr);
    return 1;
}
