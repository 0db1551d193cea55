/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the findings about sections, and about children that are reassigned between them. */
#ifndef KZ_REPORT_SECTION_FINDINGS_H
#define KZ_REPORT_SECTION_FINDINGS_H

#include "client/replay/report/finding_check.h"

/* Call this for every accepted ENTRY before it is checked. It follows the sections, and adds to
 * ACTION what a `details` entry wrote about them, or from where an `attend` reassigned a child. */
void kz_section_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                              const struct kz_entry *entry, struct kz_action *action);

void kz_section_findings_check_details(struct kz_finding_check *check);

/* Adds the `attend` of a reassignment to its sitting, which is a new finding if there is none. */
void kz_section_findings_add_move(struct kz_finding_check *check);

#endif
