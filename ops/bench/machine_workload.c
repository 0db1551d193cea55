/* SPDX-License-Identifier: Apache-2.0 */
/* The state machine's synthetic workload. It tracks the state of each application in one of three
 * unordered groups, so that it can pick a valid target for a command in constant time. */
#include "ops/bench/machine_workload.h"

#include "ops/bench/clock.h"
#include "ops/bench/generators.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define HOUR_MS INT64_C(3600000)
#define DAY_MS  (24 * HOUR_MS)
/* The UTC offset of all territories, which must match the one in generate_territory(). */
#define OFFSET_MS   (5 * HOUR_MS)
#define FIRST_DAY   (INT64_C(20780) * DAY_MS - OFFSET_MS) /* Monday, 2026-11-23. */
#define DAY_BEGINS  (8 * HOUR_MS)
#define EVENING     (18 * HOUR_MS)
#define MORNING     (7 * HOUR_MS)
#define DAY_ENTRIES 100000
/* The number of places in a vacancy, chosen so that a day has about as many grants as claims. */
#define VACANCY_SIZE 9

static const struct person nobody = {0, 0};

/* ---- Groups ---- */

static void *resize(void *memory, size_t count, size_t size)
{
    void *bytes = realloc(memory, count * size);
    if (bytes == NULL) abort();
    return bytes;
}

static void group_add(struct group *group, struct person person)
{
    if (group->count == group->capacity) {
        group->capacity = 2 * group->capacity + 1024;
        group->people = resize(group->people, group->capacity, sizeof *group->people);
    }
    group->people[group->count++] = person;
}

static struct person group_take(struct group *group, uint32_t slot)
{
    KZ_ASSERT(slot < group->count);
    struct person person = group->people[slot];
    group->people[slot] = group->people[--group->count];
    return person;
}

static void add_waiting(struct workload *workload, struct person person)
{
    if (person.number >= workload->slot_count) {
        workload->slot_count = 2 * (uint64_t)person.number + 1024;
        workload->slot_of =
            resize(workload->slot_of, workload->slot_count, sizeof *workload->slot_of);
    }
    workload->slot_of[person.number] = workload->waiting.count;
    group_add(&workload->waiting, person);
}

static struct person take_waiting(struct workload *workload, uint32_t slot)
{
    struct person person = group_take(&workload->waiting, slot);
    if (slot < workload->waiting.count)
        workload->slot_of[workload->waiting.people[slot].number] = slot;
    return person;
}

/* Removes application NUMBER from the waiting group and returns it. Returns `nobody` if the
 * application is not in that group. This happens when its grant or referral has expired: the state
 * machine then treats it as waiting, but the workload still has it in another group. */
static struct person take_called(struct workload *workload, uint64_t number)
{
    const struct group *waiting = &workload->waiting;
    uint32_t slot = workload->slot_of[number];
    bool is_there = slot < waiting->count && waiting->people[slot].number == number;
    return is_there ? take_waiting(workload, slot) : nobody;
}

/* ---- Generating entries ---- */

void workload_init(struct workload *workload, uint64_t seed, uint64_t territories, uint64_t waiting)
{
    memset(workload, 0, sizeof *workload);
    workload->random = seed;
    workload->territories = territories;
    workload->waiting_wanted = waiting;
    workload->day = FIRST_DAY;
    workload->time = FIRST_DAY + DAY_BEGINS;
    workload->due = resize(NULL, CHUNK_ENTRIES_MAX, sizeof *workload->due);
}

void workload_finish(struct workload *workload)
{
    free(workload->waiting.people);
    free(workload->called.people);
    free(workload->referred.people);
    free(workload->slot_of);
    free(workload->due);
}

static void add_entry(struct workload *workload, struct chunk *chunk, const struct kz_entry *entry,
                      struct person person)
{
    uint32_t i = chunk->count++;
    chunk->sizes[i] =
        (uint32_t)kz_record_encode(entry, chunk->records[i], sizeof chunk->records[i]);
    KZ_ASSERT(chunk->sizes[i] > 0);
    kz_record_set_time(chunk->records[i], workload->time);
    chunk->types[i] = (uint8_t)entry->type;
    chunk->people[i] = person;
}

bool workload_create_territory(struct workload *workload, uint32_t number, struct chunk *out_chunk)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry;

    if (number > workload->territories) return false;
    out_chunk->count = 0;
    generate_territory(&workload->random, number, name, &entry);
    add_entry(workload, out_chunk, &entry, nobody);
    generate_kindergarten(&workload->random, number, name, &entry);
    add_entry(workload, out_chunk, &entry, nobody);
    return true;
}

static void add_application(struct workload *workload, struct chunk *chunk)
{
    struct kz_entry entry;
    generate_application(&workload->random, workload->territories, &entry);
    add_entry(workload, chunk, &entry, (struct person){0, (uint16_t)entry.application.territory});
}

void workload_fill(struct workload *workload, struct chunk *out_chunk)
{
    out_chunk->count = 0;
    while (out_chunk->count < CHUNK_ENTRIES_MAX)
        add_application(workload, out_chunk);
}

static void add_change(struct workload *workload, struct chunk *chunk, enum kz_entry_type type)
{
    struct kz_entry entry;
    struct person person =
        take_waiting(workload, random_below(&workload->random, workload->waiting.count));

    generate_entry(&workload->random, type, &entry);
    entry.application_only.application = person.number;
    if (type == KZ_RECLASSIFY) {
        entry.reclassify.category = (uint8_t)random_below(&workload->random, KZ_CATEGORY_END);
    } else if (type == KZ_CORRECT) {
        entry.correct.birth_year =
            (uint16_t)(BENCH_FIRST_YEAR + random_below(&workload->random, BENCH_YEARS));
    }
    add_entry(workload, chunk, &entry, person);
}

static void add_vacancy(struct workload *workload, struct chunk *chunk)
{
    struct kz_entry entry;
    uint32_t number = 1 + random_below(&workload->random, workload->territories);
    uint16_t year = (uint16_t)(BENCH_FIRST_YEAR + random_below(&workload->random, BENCH_YEARS));
    generate_vacancy(&workload->random, number, year, VACANCY_SIZE, &entry);
    add_entry(workload, chunk, &entry, nobody);
}

/* Adds an entry of TYPE (a claim, a decline or an enrolment) for a random member of GROUP. */
static void add_step(struct workload *workload, struct chunk *chunk, struct group *group,
                     enum kz_entry_type type)
{
    struct kz_entry entry;
    struct person person = group_take(group, random_below(&workload->random, group->count));

    generate_entry(&workload->random, type, &entry);
    entry.application_only.application = person.number;
    if (type == KZ_CLAIM) entry.claim.kindergarten = person.territory;
    add_entry(workload, chunk, &entry, person);
}

/* Adds one random command. On average, 100 commands include 18 claims and 18 entries that end a
 * referral (while there are called and referred applications), 2 vacancies and 9 changes to an
 * application. The rest are new applications, or withdrawals if enough applications are waiting. */
static void add_command(struct workload *workload, struct chunk *chunk)
{
    uint32_t share = random_below(&workload->random, 100);

    if (share < 18 && workload->called.count > 0)
        add_step(workload, chunk, &workload->called, KZ_CLAIM);
    else if (share < 36 && workload->referred.count > 0)
        add_step(workload, chunk, &workload->referred, share < 34 ? KZ_ENROL : KZ_DECLINE);
    else if (share < 38)
        add_vacancy(workload, chunk);
    else if (share < 44)
        add_change(workload, chunk, KZ_RECLASSIFY);
    else if (share < 47)
        add_change(workload, chunk, KZ_CORRECT);
    else if (workload->waiting.count < workload->waiting_wanted)
        add_application(workload, chunk);
    else
        add_change(workload, chunk, KZ_WITHDRAW);
}

static void generate_daytime(struct workload *workload, struct chunk *chunk)
{
    while (chunk->count < CHUNK_ENTRIES_MAX && workload->entries_today < DAY_ENTRIES) {
        workload->entries_today++;
        workload->time = workload->day + DAY_BEGINS +
                         (EVENING - DAY_BEGINS) * workload->entries_today / (DAY_ENTRIES + 1);
        add_command(workload, chunk);
    }
}

/* Adds the clock entries that are due in MACHINE. Returns true if there were any. */
static bool add_due_entries(struct workload *workload, const struct kz_machine *machine,
                            struct chunk *chunk)
{
    uint64_t begun = clock_thread_ns();
    uint32_t count = kz_machine_due(machine, workload->time, workload->due, CHUNK_ENTRIES_MAX);
    workload->due_ns += clock_thread_ns() - begun;

    for (uint32_t i = 0; i < count; i++) {
        const struct kz_entry *due = &workload->due[i];
        bool is_grant = due->type == KZ_GRANT;
        add_entry(workload, chunk, due,
                  is_grant ? take_called(workload, due->grant.application) : nobody);
    }
    return count > 0;
}

void workload_generate(struct workload *workload, const struct kz_machine *machine,
                       struct chunk *out_chunk)
{
    out_chunk->count = 0;
    while (out_chunk->count == 0) {
        if (workload->phase == WORKLOAD_DAYTIME) {
            generate_daytime(workload, out_chunk);
            if (out_chunk->count > 0) return;
            workload->time = workload->day + EVENING;
            workload->phase = WORKLOAD_EVENING;
        }
        if (add_due_entries(workload, machine, out_chunk)) return;
        if (workload->phase == WORKLOAD_EVENING) {
            workload->day += DAY_MS;
            workload->time = workload->day + MORNING;
            workload->phase = WORKLOAD_MORNING;
        } else {
            workload->entries_today = 0;
            workload->phase = WORKLOAD_DAYTIME;
        }
    }
}

void workload_update(struct workload *workload, const struct chunk *chunk, uint32_t i,
                     uint64_t index, enum kz_result result)
{
    struct person person = chunk->people[i];
    bool ok = result == KZ_RESULT_OK;

    switch (chunk->types[i]) {
    case KZ_APPLICATION:
        person.number = (uint32_t)index;
        if (ok) add_waiting(workload, person);
        break;
    case KZ_GRANT:
        if (person.number != 0) group_add(&workload->called, person);
        break;
    case KZ_CLAIM:
        if (ok)
            group_add(&workload->referred, person);
        else
            add_waiting(workload, person); /* Its grant has expired, so it is waiting again. */
        break;
    case KZ_DECLINE:
    case KZ_RECLASSIFY:
    case KZ_CORRECT: add_waiting(workload, person); break;
    default: break;
    }
}
