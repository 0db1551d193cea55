/* SPDX-License-Identifier: Apache-2.0 */
/* The generators of the pseudo-random entries that the benchmarks submit. */
#include "ops/bench/generators.h"

#include "statemachine/base/bytes.h"

#include <stdio.h>

#define UTC_OFFSET_MINUTES 300

void random_bytes(uint64_t *state, uint8_t *out, size_t size)
{
    for (size_t i = 0; i < size; i += 8)
        kz_put_u64(out + i, random_next(state));
}

void generate_entry(uint64_t *state, enum kz_entry_type type, struct kz_entry *out)
{
    /* Clearing the size of an application is enough, because no other entry type has larger
     * fixed-size fields. The benchmarks never use the member list of a `membership` entry. */
    memset(out, 0, offsetof(struct kz_entry, application) + sizeof out->application);
    out->type = type;
    random_bytes(state, out->request, sizeof out->request);
}

static uint8_t choose_category(uint64_t *state)
{
    uint32_t share = random_below(state, 100);
    if (share < 8) return KZ_OUT_OF_TURN;
    return share < 33 ? KZ_FIRST_PRIORITY : KZ_GENERAL;
}

void generate_application(uint64_t *state, uint64_t territories, struct kz_entry *out)
{
    struct kz_application_fields *fields = &out->application;

    generate_entry(state, KZ_APPLICATION, out);
    fields->territory = 1 + random_below(state, territories);
    fields->birth_year = (uint16_t)(BENCH_FIRST_YEAR + random_below(state, BENCH_YEARS));
    fields->kind = random_below(state, 10) == 0 ? KZ_CORRECTIONAL : KZ_ORDINARY;
    fields->category = choose_category(state);
    if (fields->category != KZ_GENERAL) random_bytes(state, fields->evidence, KZ_ID_SIZE);
    random_bytes(state, fields->child, KZ_ID_SIZE);
    random_bytes(state, fields->secret_hash, KZ_HASH_SIZE);
}

static struct kz_text print_name(char name[static BENCH_NAME_SIZE], const char *what,
                                 uint32_t number)
{
    int size = snprintf(name, BENCH_NAME_SIZE, "%s %u", what, number);
    return (struct kz_text){name, (uint16_t)size};
}

void generate_territory(uint64_t *state, uint32_t number, char name[static BENCH_NAME_SIZE],
                        struct kz_entry *out)
{
    generate_entry(state, KZ_TERRITORY, out);
    out->territory =
        (struct kz_territory_fields){number, print_name(name, "Қала", number), UTC_OFFSET_MINUTES};
}

void generate_kindergarten(uint64_t *state, uint32_t number, char name[static BENCH_NAME_SIZE],
                           struct kz_entry *out)
{
    generate_entry(state, KZ_KINDERGARTEN, out);
    out->kindergarten = (struct kz_kindergarten_fields){
        .kindergarten = number,
        .territory = number,
        .name = print_name(name, "Балабақша", number),
        .open = true,
    };
}

void generate_vacancy(uint64_t *state, uint32_t number, uint16_t year, int32_t places,
                      struct kz_entry *out)
{
    generate_entry(state, KZ_VACANCY, out);
    out->places = (struct kz_places_fields){number, year, KZ_ORDINARY, places};
}
