/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the findings about attendance and transfers, which version 5 of the rules introduced. */
#ifndef KZ_REPORT_ATTENDANCE_FINDINGS_H
#define KZ_REPORT_ATTENDANCE_FINDINGS_H

#include "client/replay/report/finding_check.h"

/* Checks an entry that the rules accepted. It must be called for each such entry, including those
 * from before version 5, because it also maintains the index of pseudonyms. */
void kz_attendance_findings_check(struct kz_finding_check *check);

/* Returns true if ACTION is a finding of KIND about two applications of one child, and that finding
 * no longer applies to them in the current state of MACHINE. */
bool kz_attendance_finding_is_over(const struct kz_machine *machine, enum kz_finding_kind kind,
                                   const struct kz_action *action);

#endif
