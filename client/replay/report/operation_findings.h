/* SPDX-License-Identifier: Apache-2.0 */
/* Reports a join or a closing (explain/reorganisation.h) as one finding, which replaces the
 * findings that its entries would otherwise cause. */
#ifndef KZ_REPORT_OPERATION_FINDINGS_H
#define KZ_REPORT_OPERATION_FINDINGS_H

#include "client/replay/report/finding_check.h"

/* Sets the role of the accepted entry of CHECK, and adds the entry to its operation. */
void kz_operation_findings_check(struct kz_finding_check *check);

/* Records a finding for each operation. Call it once, after the last entry that MACHINE applies. */
void kz_operation_findings_conclude(struct kz_findings *findings, const struct kz_machine *machine);
void kz_operation_findings_clear(struct kz_findings *findings);

/* Returns the operation that the finding of KIND about ACTION stands for, or NULL. */
const struct kz_bulk_operation *kz_operation_findings_get(const struct kz_findings *findings,
                                                          enum kz_finding_kind kind,
                                                          const struct kz_action *action);

enum kz_finding_kind kz_bulk_operation_kind(const struct kz_bulk_operation *operation);

#endif
