/* SPDX-License-Identifier: Apache-2.0 */
/* Detects places that opened early because a call was given up (R25a), and soon went to a child
 * from further back. From version 7 of the rules on, R58 prevents such openings. */
#ifndef KZ_REPORT_EARLY_OPENINGS_H
#define KZ_REPORT_EARLY_OPENINGS_H

#include "client/replay/report/finding_check.h"

/* Call this for every accepted entry. */
void kz_early_openings_check(struct kz_finding_check *check);

#endif
