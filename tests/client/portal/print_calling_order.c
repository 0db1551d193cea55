/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the state machine's calling order for every small queue, ratio and cycle position, for
 * calling_order.test.js. The first line names the categories from the highest to the lowest. Each
 * further line has the ratio's two terms, the cycle position, and the waiting set of each call. */
#include "statemachine/record/enums.h"
#include "statemachine/rules/machine.h"

#include <stdio.h>

#define TERM_MAX 3
#define SIZES    6 /* A set has from 0 to 5 children. */

static const char *name_of(unsigned set)
{
    return set == KZ_OWED ? "owed" : kz_enum_name(&kz_category_names, set);
}

/* The digits of QUEUE in base SIZES are the sizes of the waiting sets. */
static void print_order(uint32_t first_priority, uint32_t general, uint32_t cycle, unsigned queue)
{
    unsigned waiting[KZ_WAITING_SETS];
    unsigned total = 0;

    for (unsigned set = 0; set < KZ_WAITING_SETS; set++, queue /= SIZES) {
        waiting[set] = queue % SIZES;
        total += waiting[set];
    }
    printf("%u %u %u", first_priority, general, cycle);
    for (; total > 0; total--) {
        unsigned step = 0;
        while (waiting[kz_calling_set_at(cycle, first_priority, step)] == 0)
            step++;
        unsigned set = kz_calling_set_at(cycle, first_priority, step);
        waiting[set]--;
        printf(" %s", name_of(set));
        if (kz_calling_rival(set) != KZ_WAITING_SETS)
            cycle = kz_calling_next_cycle(cycle, first_priority, general, set);
    }
    printf("\n");
}

int main(void)
{
    unsigned queue_count = 1;

    for (unsigned set = 0; set < KZ_WAITING_SETS; set++)
        queue_count *= SIZES;
    for (unsigned category = 0; category < KZ_CATEGORY_END; category++)
        printf("%s%c", name_of(category), category + 1 < KZ_CATEGORY_END ? ' ' : '\n');
    for (uint32_t first_priority = 1; first_priority <= TERM_MAX; first_priority++)
        for (uint32_t general = 1; general <= TERM_MAX; general++)
            for (uint32_t cycle = 0; cycle < first_priority + general; cycle++)
                for (unsigned queue = 0; queue < queue_count; queue++)
                    print_order(first_priority, general, cycle, queue);
    return 0;
}
