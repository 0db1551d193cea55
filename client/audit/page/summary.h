/* SPDX-License-Identifier: Apache-2.0 */
/* The summary that `review` prints as JSON: the verdict, and what the page needs to name and date
 * things. An instance of the module has one. */
#ifndef KZ_AUDIT_PAGE_SUMMARY_H
#define KZ_AUDIT_PAGE_SUMMARY_H

#include "client/audit/replay.h"
#include "client/audit/verification/verdict.h"
#include "client/replay/report/findings.h"

/* Call these before and after each entry is applied. FINDINGS must have taken the entry. */
void kz_page_summary_prepare(const struct kz_machine *machine, const struct kz_entry *entry);
void kz_page_summary_take(const struct kz_replay_step *step, const struct kz_findings *findings);

/* MACHINE is NULL if the ledger failed. */
void kz_page_summary_print(const struct kz_verdict *verdict, const struct kz_machine *machine);

#endif
