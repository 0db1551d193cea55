/* SPDX-License-Identifier: Apache-2.0 */
/* Why one application stands before another one. */
#ifndef KZ_AUDIT_PASSED_BY_H
#define KZ_AUDIT_PASSED_BY_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/history/change_index.h"

/* Prints the last entry up to TO with which PASSING came before APPLICATION, who wrote it, and how
 * the numbers changed. The order counts while both wait in one queue. TRAIL is that of LOG.
 * Returns: an exit code; what is wrong was reported. */
int kz_passed_by_explain(struct kz_log *log, const struct kz_change_index *trail,
                         uint64_t application, uint64_t passing, uint64_t to,
                         const struct kz_catalogue *catalogue);

#endif
