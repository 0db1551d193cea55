/* SPDX-License-Identifier: Apache-2.0 */
/* A ledger that the page's commands open ends at the last signed entry, if it has one. No view or
 * table can therefore show the tail. */
#ifndef KZ_AUDIT_PAGE_FILE_LOG_H
#define KZ_AUDIT_PAGE_FILE_LOG_H

/* Makes this instance of the module open ledgers whole, which the verification needs. */
void kz_file_log_include_tail(void);

#endif
