/* SPDX-License-Identifier: Apache-2.0 */
/* Generators of pseudo-random numbers and entries for the benchmarks. In every function, STATE is
 * the state of the random number generator, and OUT does not need to be initialized. */
#ifndef KZ_BENCH_GENERATORS_H
#define KZ_BENCH_GENERATORS_H

#include "statemachine/record/record.h"

#include <stdint.h>

#define BENCH_FIRST_YEAR 2019
#define BENCH_YEARS      6
#define BENCH_NAME_SIZE  32

/* Returns the next number from the SplitMix64 generator. */
static inline uint64_t random_next(uint64_t *state)
{
    uint64_t mixed = *state += UINT64_C(0x9e3779b97f4a7c15);
    mixed = (mixed ^ (mixed >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    mixed = (mixed ^ (mixed >> 27)) * UINT64_C(0x94d049bb133111eb);
    return mixed ^ (mixed >> 31);
}

/* Returns a random number that is less than BOUND. BOUND must be at most 2^32. */
static inline uint32_t random_below(uint64_t *state, uint64_t bound)
{
    return (uint32_t)((random_next(state) >> 32) * bound >> 32);
}

/* Fills OUT with SIZE random bytes. SIZE must be a multiple of 8. */

void random_bytes(uint64_t *state, uint8_t *out, size_t size);

/* Generates an entry of TYPE that has a random request id and whose fields are zero. */
void generate_entry(uint64_t *state, enum kz_entry_type type, struct kz_entry *out);

/* Generates an application for a new child, in a random territory from 1 to TERRITORIES. Of these
 * applications, 10 % are for a correctional group. Independently, 8 % have the category
 * `out_of_turn` and 25 % have `first_priority`. */
void generate_application(uint64_t *state, uint64_t territories, struct kz_entry *out);

/* These two functions generate the entry that creates territory NUMBER, and the entry that creates
 * kindergarten NUMBER in the territory with the same number. NAME is a buffer for the generated
 * name, and must stay valid while the entry is in use. */
void generate_territory(uint64_t *state, uint32_t number, char name[static BENCH_NAME_SIZE],
                        struct kz_entry *out);
void generate_kindergarten(uint64_t *state, uint32_t number, char name[static BENCH_NAME_SIZE],
                           struct kz_entry *out);

/* Generates an entry that reports PLACES free places in kindergarten NUMBER for children who were
 * born in YEAR. */
void generate_vacancy(uint64_t *state, uint32_t number, uint16_t year, int32_t places,
                      struct kz_entry *out);

#endif
