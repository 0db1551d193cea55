/* SPDX-License-Identifier: Apache-2.0 */
/* A mapping between the application numbers (IDs) in the real ledger and those in the simulation.
 * An application's number is the index of the ledger entry that created it. These indexes shift,
 * because different settings produce more or fewer entries in between. */
#ifndef KZ_WHATIF_RENUMBERING_H
#define KZ_WHATIF_RENUMBERING_H

#include <stdint.h>

struct kz_number_pair {
    uint32_t real;      /* The application's number in the real ledger. */
    uint32_t simulated; /* The application's number in the simulation. */
};

/* The mapping. An application that is not listed has the same number in both ledgers, and a zeroed
 * struct is an empty mapping. */
struct kz_renumbering {
    struct kz_number_pair *pairs; /* The pairs, in ascending order of both numbers. */
    uint32_t count;
    uint32_t capacity;
};

/* Records that the application with the number REAL in the real ledger has the number SIMULATED in
 * the simulation. Both numbers must increase from one call to the next. */
void kz_renumbering_add(struct kz_renumbering *numbers, uint64_t real, uint64_t simulated);

/* These two functions convert an application number from the real ledger to the simulation, and
 * back. They take O(log applications) time. */
uint64_t kz_renumbering_to_simulated(const struct kz_renumbering *numbers, uint64_t real);
uint64_t kz_renumbering_to_real(const struct kz_renumbering *numbers, uint64_t simulated);

void kz_renumbering_finish(struct kz_renumbering *numbers);

#endif
