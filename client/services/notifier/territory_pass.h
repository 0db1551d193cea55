/* SPDX-License-Identifier: Apache-2.0 */
/* A pass over the applications of the territories for which work is due. Its cost does not depend
 * on the other territories. It can be interrupted at any point, even by new entries, and work that
 * is added meanwhile is kept for the next pass. */
#ifndef KZ_NOTIFIER_TERRITORY_PASS_H
#define KZ_NOTIFIER_TERRITORY_PASS_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

/* A zeroed struct has no work. */
struct kz_territory_pass {
    struct kz_count_map collected; /* The work of the next pass, by territory. */
    struct kz_count_map running;
    uint32_t cell;        /* The cell of `running` that the pass has reached. */
    uint64_t application; /* The last application that was returned for that cell, or 0. */
};

/* Adds the bits of WORK for TERRITORY, or for each territory of MACHINE if it is 0. */
void kz_territory_pass_add(struct kz_territory_pass *pass, const struct kz_machine *machine,
                           uint32_t territory, uint32_t work);

/* Begins a pass with the collected work, unless one is still running. */
void kz_territory_pass_begin(struct kz_territory_pass *pass);

/* Returns the next application of the running pass and stores its territory's work in OUT_WORK.
 * Returns 0 at the end. */
uint64_t kz_territory_pass_next(struct kz_territory_pass *pass, const struct kz_machine *machine,
                                uint32_t *out_work);

void kz_territory_pass_finish(struct kz_territory_pass *pass);

#endif
