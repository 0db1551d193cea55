/* SPDX-License-Identifier: Apache-2.0 */
/* The mapping of application numbers, stored as a sorted array with binary search. */
#include "client/services/gateway/whatif/renumbering.h"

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
    uint32_t low = 0;
    uint32_t high = numbers->count;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct kz_number_pair *pair = &numbers->pairs[middle];
        if ((is_real ? pair->real : pair->simulated) < number)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == numbers->count) return number;
    const struct kz_number_pair *pair = &numbers->pairs[low];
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
