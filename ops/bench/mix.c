/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `mix`, which submits a realistic mix of commands. Each slot of the load simulates
 * one family after another. The next step of a family is chosen with these probabilities:
 *
 *   after an application: 9 % reclassify, 3 % correct, 16 % withdraw, 25 % claim, 47 % nothing
 *   after a claim:        92 % enrol, 8 % decline and then withdraw
 *
 * Families claim only places that were open to all at the start of the run, so almost no command is
 * refused. About one entry in a hundred reports new places, which the leader's clock entries then
 * publish and grant to waiting applications.
 */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/cluster.h"
#include "ops/bench/generators.h"
#include "ops/bench/load.h"
#include "ops/bench/report.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define VACANCY_MAX  1000 /* The maximum number of places in one `vacancy` entry (R19). */
#define VACANCY_SIZE 12
#define PAUSE_NS     50000000

struct mix {
    uint64_t random;
    uint64_t territories;
    /* The number of places that are left to claim, indexed by territory − 1 and by birth year. */
    uint64_t (*open)[BENCH_YEARS];
    uint64_t counts[KZ_ENTRY_TYPE_END];
};

static uint64_t *open_places(struct mix *mix, const struct load_slot *slot)
{
    return &mix->open[slot->territory - 1][slot->birth_year - BENCH_FIRST_YEAR];
}

/* ---- A family's commands ---- */

/* Chooses what the family in SLOT does after its application was accepted. Returns the type of its
 * next entry, or 0 if it just keeps waiting. */
static uint8_t choose_next_step(struct mix *mix, struct load_slot *slot)
{
    uint32_t share = random_below(&mix->random, 100);
    if (share < 9) return KZ_RECLASSIFY;
    if (share < 12) return KZ_CORRECT;
    if (share < 28) return KZ_WITHDRAW;
    if (share >= 53 || slot->kind != KZ_ORDINARY || *open_places(mix, slot) == 0) return 0;
    (*open_places(mix, slot))--;
    return KZ_CLAIM;
}

static void on_result(void *data, struct load_slot *slot, const struct kezek_outcome *outcome)
{
    struct mix *mix = data;
    uint8_t next = 0;

    mix->counts[slot->type]++;
    if (outcome->code == KEZEK_OK) {
        switch (slot->type) {
        case KZ_APPLICATION:
            slot->application = outcome->index;
            next = choose_next_step(mix, slot);
            break;
        case KZ_CLAIM: next = random_below(&mix->random, 100) < 92 ? KZ_ENROL : KZ_DECLINE; break;
        case KZ_DECLINE: next = KZ_WITHDRAW; break;
        default: break;
        }
    }
    slot->next = next;
}

static void generate_new(struct mix *mix, struct load_slot *slot, struct kz_entry *out)
{
    if (random_below(&mix->random, 60) == 0) {
        uint32_t number = 1 + random_below(&mix->random, mix->territories);
        uint16_t year = (uint16_t)(BENCH_FIRST_YEAR + random_below(&mix->random, BENCH_YEARS));
        generate_vacancy(&mix->random, number, year, VACANCY_SIZE, out);
        return;
    }
    generate_application(&mix->random, mix->territories, out);
    slot->territory = out->application.territory;
    slot->birth_year = out->application.birth_year;
    slot->kind = out->application.kind;
}

static void begin(void *data, struct load_slot *slot)
{
    struct mix *mix = data;
    struct kz_entry entry;

    if (slot->next == 0) {
        generate_new(mix, slot, &entry);
    } else {
        generate_entry(&mix->random, slot->next, &entry);
        entry.application_only.application = slot->application;
        if (slot->next == KZ_CLAIM) entry.claim.kindergarten = slot->territory;
        if (slot->next == KZ_RECLASSIFY)
            entry.reclassify.category = (uint8_t)random_below(&mix->random, KZ_CATEGORY_END);
        if (slot->next == KZ_CORRECT)
            entry.correct.birth_year =
                (uint16_t)(BENCH_FIRST_YEAR + random_below(&mix->random, BENCH_YEARS));
    }
    load_submit(slot, &entry);
}

/* ---- Places ---- */

static void count_years(const struct kezek_answer *answer, uint64_t *years)
{
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_places *places = &answer->places[i];
        unsigned year = places->birth_year - BENCH_FIRST_YEAR;
        if (year < BENCH_YEARS && strcmp(places->state, "open") == 0)
            years[year] += places->free_places;
    }
}

/* Queries the places that are open to all and stores their counts in MIX. Returns their total. */
static uint64_t count_open(struct mix *mix, struct kezek_connection *connection)
{
    uint64_t all = 0;
    for (uint32_t number = 1; number <= mix->territories; number++) {
        struct kezek_question question = {sizeof question, .what = KEZEK_ASK_PLACES,
                                          .territory = number};
        uint64_t *years = mix->open[number - 1];
        memset(years, 0, sizeof mix->open[0]);
        count_years(cluster_query(connection, &question), years);
        for (unsigned year = 0; year < BENCH_YEARS; year++)
            all += years[year];
    }
    return all;
}

/* Reports the initial places, and waits up to --open-wait seconds until the next evening and
 * morning have opened them to all. The queues are still empty, so no application is called for
 * these places. Returns the number of open places. */
static uint64_t open_all(struct mix *mix, struct kezek_connection *connection,
                         const struct bench_options *options)
{
    for (uint32_t number = 1; number <= mix->territories; number++) {
        for (uint16_t year = 0; year < BENCH_YEARS; year++) {
            for (uint64_t left = options->places; left > 0;) {
                struct kz_entry entry;
                uint64_t places = left < VACANCY_MAX ? left : VACANCY_MAX;
                generate_vacancy(&mix->random, number, (uint16_t)(BENCH_FIRST_YEAR + year),
                                 (int32_t)places, &entry);
                cluster_submit(connection, &entry, NULL, NULL);
                left -= places;
            }
        }
    }
    cluster_wait(connection);
    uint64_t wanted = options->places * mix->territories * BENCH_YEARS;
    uint64_t deadline = clock_now_ns() + options->open_wait * 1000000000;
    uint64_t open = count_open(mix, connection);
    while (open < wanted && clock_now_ns() < deadline) {
        struct timespec pause = {.tv_nsec = PAUSE_NS};
        (void)nanosleep(&pause, NULL);
        open = count_open(mix, connection);
    }
    return open;
}

/* ---- The benchmark ---- */

static void report_counts(const struct mix *mix, json_t *report)
{
    json_t *counts = json_object();
    for (unsigned type = 1; type < KZ_ENTRY_TYPE_END; type++) {
        if (mix->counts[type] > 0)
            report_count(counts, kz_enum_name(&kz_entry_type_names, type), mix->counts[type]);
    }
    (void)json_object_set_new(report, "answered_by_type", counts);
}

int bench_mix(const struct bench_options *options)
{
    static struct load_result result;
    struct mix mix = {.random = cluster_random(options->seed), .territories = options->territories};
    struct load_work work = {.data = &mix, .begin = begin, .on_result = on_result, .units = 1};
    struct kezek_connection *connection = cluster_connect(options->endpoints, NULL);
    if (connection == NULL) return 1;
    mix.open = calloc(options->territories, sizeof *mix.open);
    if (mix.open == NULL) abort();

    cluster_create_territories(connection, options, &mix.random);
    json_t *report = report_create("mix");
    report_count(report, "places_open_at_first", open_all(&mix, connection, options));
    bool good = load_run(options, &work, report, &result);
    report_number(report, "entries_per_second", load_rate(&result));
    report_count(report, "entries", result.units);
    report_counts(&mix, report);
    good = cluster_agrees(options->endpoints, report) && good;
    kezek_disconnect(connection);
    free(mix.open);
    return report_print(report) == 0 && good ? 0 : 1;
}
