/* SPDX-License-Identifier: Apache-2.0 */
/* What the stories of damaged disks share: a cluster with a ledger, and looks at its disks. */
#ifndef KZ_TEST_ROTTING_H
#define KZ_TEST_ROTTING_H

#include "tests/node/core/serving.h"
#include "tests/simulation/sim_disk.h"

#define ENTRIES 60
#define MIDDLE  30 /* an application */

/* Makes a cluster that has stored ENTRIES applications with their results. */
void begin(unsigned nodes, uint64_t seed, uint64_t scrub_pass_ms);
void crash_all(void);

/* Writes as many entries as a block of results has. */
void fill_a_block(void);

/* Returns: whether node ID's disk is without damage within LIMIT_MS. */
bool await_sound(uint64_t id, uint64_t limit_ms);
void assert_same_disks(void);

#endif
