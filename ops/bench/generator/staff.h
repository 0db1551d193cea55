/* SPDX-License-Identifier: Apache-2.0 */
/* The authors of the generator's commands. Each member of staff signs with a P-256 key of their
 * own, as a browser does. */
#ifndef KZ_GENERATOR_STAFF_H
#define KZ_GENERATOR_STAFF_H

#include "ops/bench/generator/leader.h"

/* The portal's number in country_ledger.py. It signs nothing. */
#define STAFF_PORTAL        2
#define STAFF_ADMINISTRATOR 100

struct generated_staff;

/* Registers the administrator in LEDGER, which must have no actors yet. */
struct generated_staff *staff_create(struct generated_ledger *ledger);
void staff_destroy(struct generated_staff *staff);

/* These functions return the actor of a kindergarten, and a random clerk of a territory that has a
 * kindergarten. */
uint32_t staff_head(uint32_t kindergarten);
uint32_t staff_clerk(struct generated_staff *staff, uint32_t territory);

/* Returns a random kindergarten of TERRITORY, which must have one. */
uint32_t staff_kindergarten(struct generated_staff *staff, uint32_t territory);

/* Submits ENTRY now in the name of ACTOR, and returns its index, or 0 if the rules refused it. A
 * kindergarten must be new, and gets its staff. An application's code is its index, so that a
 * benchmark can act for the family. */
uint64_t staff_write(struct generated_staff *staff, uint32_t actor, struct kz_entry *entry);

#endif
