/* SPDX-License-Identifier: Apache-2.0 */
/* Detects places that opened early and went to a child from further back. The cause is a changed
 * setting or, before R58, a call that was given up (R25a). */
#ifndef KZ_REPORT_EARLY_OPENINGS_H
#define KZ_REPORT_EARLY_OPENINGS_H

#include "client/replay/report/finding_check.h"

/* Call this for every accepted entry. */
void kz_early_openings_check(struct kz_finding_check *check);

#endif
