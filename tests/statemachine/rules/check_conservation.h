/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that an entry conserves places. A kindergarten's supply for a queue consists of its free
 * places and those that are held for a child. While the kindergarten is open, only `vacancy`,
 * `retract`, `revoke` and `enrol` change it. */
#ifndef KZ_TESTS_CHECK_CONSERVATION_H
#define KZ_TESTS_CHECK_CONSERVATION_H

#include "statemachine/rules/machine.h"

struct kz_supply {
    int64_t *counts; /* One count for each place record. */
    uint32_t size;
    uint32_t held;   /* The place record that is held for the entry's application, if any. */
    uint32_t origin; /* The one that it would vacate in a single transfer, if any. */
};

/* Counts the supply before MACHINE applies ENTRY. */
struct kz_supply kz_supply_count(const struct kz_machine *machine, const struct kz_entry *entry);

/* Call this after MACHINE has applied ENTRY. It frees BEFORE. Returns what is wrong, or NULL. */
const char *kz_check_conservation(struct kz_supply before, const struct kz_machine *machine,
                                  const struct kz_entry *entry, enum kz_result result);

#endif
