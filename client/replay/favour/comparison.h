/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the real distribution of an offer with those in which changes are undone. */
#ifndef KZ_FAVOUR_COMPARISON_H
#define KZ_FAVOUR_COMPARISON_H

#include "client/replay/favour/distribution.h"
#include "client/replay/favour/outcomes.h"

/* Distributes the offer as it is and for each scope, and records the differences. */
void kz_comparison_run(struct kz_distribution *distribution, struct kz_change_log *log,
                       struct kz_outcomes *outcomes);

#endif
