/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the queries about one territory against those about all, after each entry of a history. */
#ifndef KZ_TESTS_CHECK_TERRITORIES_H
#define KZ_TESTS_CHECK_TERRITORIES_H

#include "statemachine/rules/machine.h"

#define KZ_CHECKED_TERRITORIES_MAX 16

/* Hashes of the first territories after the previous entry. It starts as all zeros. */
struct kz_territory_hashes {
    uint64_t places[KZ_CHECKED_TERRITORIES_MAX];
    uint64_t queues[KZ_CHECKED_TERRITORIES_MAX];
};

/* Call this after MACHINE has applied ENTRY. Returns what is wrong, or NULL. */
const char *kz_check_territories(struct kz_territory_hashes *hashes,
                                 const struct kz_machine *machine, const struct kz_entry *entry);

#endif
