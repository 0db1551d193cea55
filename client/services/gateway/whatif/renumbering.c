/* SPDX-License-Identifier: Apache-2.0 */
/* The mapping of application numbers, stored as a sorted array with binary search. */
#include "client/services/gateway/whatif/renumbering.h"

#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

void kz_renumbering_add(struct kz_renumbering *numbers, uint64_t real, uint64_t simulated)
{
    numbers->pairs = kz_alloc_reserve(numbers->pairs, numbers->count, &numbers->capacity,
                                      sizeof *numbers->pairs);
    numbers->pairs[numbers->count++] = (struct kz_number_pair){(uint32_t)real, (uint32_t)simulated};
}

static uint64_t find(const struct kz_renumbering *numbers, uint64_t number, bool is_real)
{
    const struct kz_number_pair *pairs = numbers->pairs;
    uint32_t slot = KZ_PARTITION_POINT(i, numbers->count,
                                       (is_real ? pairs[i].real : pairs[i].simulated) < number);

    if (slot == numbers->count) return number;
    const struct kz_number_pair *pair = &pairs[slot];
    if ((is_real ? pair->real : pair->simulated) != number) return number;
    return is_real ? pair->simulated : pair->real;
}

uint64_t kz_renumbering_to_simulated(const struct kz_renumbering *numbers, uint64_t real)
{
    return find(numbers, real, true);
}

uint64_t kz_renumbering_to_real(const struct kz_renumbering *numbers, uint64_t simulated)
{
    return find(numbers, simulated, false);
}

void kz_renumbering_finish(struct kz_renumbering *numbers)
{
    free(numbers->pairs);
}
