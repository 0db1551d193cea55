/* SPDX-License-Identifier: Apache-2.0 */
/* The implementation of `kezek-audit explain --passed-by`, which explains why one application is
 * ahead of another. */
#ifndef KZ_AUDIT_OVERTAKING_EXPLANATION_H
#define KZ_AUDIT_OVERTAKING_EXPLANATION_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/history/change_index.h"

/* Prints the last entry, up to index TO, that moved the application PASSING ahead of APPLICATION in
 * their queue. The output includes the entry's author and both positions before and after it. The
 * two applications are compared only while both are waiting in the same queue. CHANGES is the queue
 * change index of LOG. Reports any error, and returns an exit code. */
int kz_passed_by_explain(struct kz_log *log, const struct kz_change_index *changes,
                         uint64_t application, uint64_t passing, uint64_t to,
                         const struct kz_catalogue *catalogue);

#endif
