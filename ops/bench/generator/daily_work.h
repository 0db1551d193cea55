/* SPDX-License-Identifier: Apache-2.0 */
/* The work of families, kindergartens and clerks, with which the generator ages a ledger. */
#ifndef KZ_GENERATOR_DAILY_WORK_H
#define KZ_GENERATOR_DAILY_WORK_H

#include "ops/bench/generator/staff.h"

/* Adds DAYS days of work to LEDGER, in which children must be waiting. */
void daily_work_run(struct generated_ledger *ledger, struct generated_staff *staff, uint32_t days);

#endif
