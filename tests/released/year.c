/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-year, which prints the ledger of several towns for the year that ends now, as JSON Lines
 * for `kezek-audit import`. It uses only the entries of the given version of the rules, so that a
 * released program can import it. From version 4 on, every second town assigns places by wishes.
 *
 *   kezek-year RULES TOWNS SEED
 */
#include "client/common/json/json_lines.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/record/date.h"
#include "statemachine/rules/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define KINDERGARTENS 8 /* In each town. */
#define BIRTH_YEARS   3
#define DUE_MAX       64
#define HOUR_MS       INT64_C(3600000)
#define LIVE_MAX      (1 << 20)

struct country {
    struct kz_machine *machine;
    uint32_t rules;
    int64_t time;
    uint64_t index;
    uint64_t random;
    uint32_t live_count;
    uint64_t live[LIVE_MAX]; /* The applications that are neither enrolled nor withdrawn. */
};

static uint32_t random_below(struct country *country, uint32_t bound)
{
    country->random = country->random * 6364136223846793005 + 1442695040888963407;
    return (uint32_t)(country->random >> 33) % bound;
}

static uint32_t random_kindergarten(struct country *country, uint32_t town)
{
    return town * 100 + random_below(country, KINDERGARTENS);
}

static uint16_t random_birth_year(struct country *country)
{
    return (uint16_t)(2022 + random_below(country, BIRTH_YEARS));
}

static bool has_wishes(const struct country *country, uint32_t town)
{
    return country->rules >= 4 && town % 2 == 0;
}

static void append(struct country *country, struct kz_entry entry)
{
    char line[KZ_LINE_SIZE_MAX];
    struct kz_outcome outcome;

    entry.time = country->time;
    enum kz_status status = kz_machine_apply(country->machine, ++country->index, &entry, &outcome);
    KZ_ASSERT(status == KZ_OK && kz_record_rules(&entry) <= country->rules);
    (void)kz_line_format(country->index, 1, &entry, outcome.result, line);
    (void)puts(line);
}

static void append_due(struct country *country)
{
    struct kz_entry due[DUE_MAX];
    uint32_t count;

    while ((count = kz_machine_due(country->machine, country->time, due, DUE_MAX)) > 0) {
        for (uint32_t i = 0; i < count; i++)
            append(country, due[i]);
    }
}

static void add_town(struct country *country, uint32_t town)
{
    struct kz_territory_fields territory = {town, {"Town", 4}, 300};
    struct kz_entry policy = {.type = KZ_POLICY};

    append(country, (struct kz_entry){.type = KZ_TERRITORY, .territory = territory});
    for (uint32_t i = 0; i < KINDERGARTENS; i++) {
        append(country, (struct kz_entry){.type = KZ_KINDERGARTEN,
                                          .kindergarten = {.kindergarten = town * 100 + i,
                                                           .territory = town,
                                                           .name = {"Balapan", 7},
                                                           .open = true}});
    }
    if (!has_wishes(country, town)) return;
    (void)kz_machine_territory(country->machine, town, &territory, &policy.policy);
    policy.policy.by_wishes = KZ_SETTING_ON;
    policy.policy.transfers = KZ_SETTING_OMITTED;
    policy.policy.protect_deadlines = KZ_SETTING_OMITTED;
    append(country, policy);
}

static void add_application(struct country *country, uint32_t town)
{
    struct kz_entry entry = {.type = KZ_APPLICATION};
    uint64_t number = country->index + 1;

    entry.application.territory = town;
    entry.application.birth_year = random_birth_year(country);
    entry.application.category = random_below(country, 5) == 0 ? KZ_FIRST_PRIORITY : KZ_GENERAL;
    memcpy(entry.application.child, &number, sizeof number);
    append(country, entry);
    KZ_ASSERT(country->live_count < LIVE_MAX);
    country->live[country->live_count++] = number;
    if (!has_wishes(country, town)) return;
    /* The rules refuse a list that names one kindergarten twice, and refusals belong to a ledger.
     */
    entry = (struct kz_entry){.type = KZ_WISH, .wish.application = number};
    for (unsigned i = 0; i < 2; i++)
        entry.wish.kindergartens[i] = random_kindergarten(country, town);
    append(country, entry);
}

/* Lets the family of CHILD act, or do nothing today. */
static void simulate_family(struct country *country, const struct kz_application_view *child)
{
    struct kz_entry entry = {.application_only.application = child->number};
    uint32_t chance = random_below(country, 1000);

    if (child->state == KZ_CALLED) {
        entry.type = KZ_CLAIM;
        entry.claim.kindergarten = random_kindergarten(country, child->queue.territory);
    } else if (child->state == KZ_REFERRED && chance < 400) {
        entry.type = chance < 40 ? KZ_DECLINE : KZ_ENROL;
    } else if (child->state == KZ_RESTING && chance < 50) {
        entry.type = KZ_READY;
    } else if (child->state == KZ_WAITING && chance < 2) {
        entry.type = chance == 0 ? KZ_WITHDRAW : KZ_REST;
    } else {
        return;
    }
    append(country, entry);
}

static void simulate_office_hours(struct country *country, uint32_t towns)
{
    struct kz_application_view child;
    uint32_t kept = 0;

    for (uint32_t i = 0; i < country->live_count; i++) {
        (void)kz_machine_application(country->machine, country->live[i], &child);
        if (child.state == KZ_ENROLLED || child.state == KZ_WITHDRAWN) continue;
        country->live[kept++] = child.number;
        simulate_family(country, &child);
    }
    country->live_count = kept;
    for (uint32_t town = 1; town <= towns; town++) {
        struct kz_entry vacancy = {.type = KZ_VACANCY};
        for (uint32_t left = random_below(country, 17); left > 0; left--)
            add_application(country, town);
        vacancy.places.kindergarten = random_kindergarten(country, town);
        vacancy.places.birth_year = random_birth_year(country);
        vacancy.places.places = 1 + (int32_t)random_below(country, 8);
        append(country, vacancy);
    }
}

int main(int argc, char **argv)
{
    static struct country country;

    if (argc != 4) {
        (void)fputs("usage: kezek-year RULES TOWNS SEED\n", stderr);
        return 2;
    }
    uint32_t towns = (uint32_t)strtoul(argv[2], NULL, 10);
    int64_t end = (int64_t)time(NULL) * 1000;
    country.machine = kz_machine_create(&kz_allocator_system, 1);
    country.rules = (uint32_t)strtoul(argv[1], NULL, 10);
    country.random = strtoull(argv[3], NULL, 10);
    country.time = (end / HOUR_MS - 365 * INT64_C(24)) * HOUR_MS;
    append(&country, (struct kz_entry){.type = KZ_MEMBERSHIP});
    append(&country, (struct kz_entry){.type = KZ_VERSION_ENTRY, .version.rules = country.rules});
    for (uint32_t town = 1; town <= towns; town++)
        add_town(&country, town);
    for (; country.time <= end; country.time += HOUR_MS) {
        append_due(&country);
        if (country.time / HOUR_MS % 24 == 6) simulate_office_hours(&country, towns); /* 11:00. */
    }
    kz_machine_destroy(country.machine);
    return fflush(stdout) == 0 && ferror(stdout) == 0 ? 0 : 1;
}
