/* SPDX-License-Identifier: Apache-2.0 */
/* The implementation of `kezek-audit explain --passed-by`, which explains why one application is
 * ahead of another. */
#ifndef KZ_AUDIT_OVERTAKING_EXPLANATION_H
#define KZ_AUDIT_OVERTAKING_EXPLANATION_H

#include "client/common/i18n/catalogue.h"
#include "client/replay/history/change_index.h"

/* Prints the entry at which the application PASSING last overtook APPLICATION in their queue. Only
 * entries up to index TO are considered, and only while both applications wait in the same queue.
 * The output names the entry's author, and shows the two positions before and after the entry.
 * CHANGES is the index that lists how each entry of LOG changed the queues. Reports any error, and
 * returns an exit code. */
int kz_overtaking_explain(struct kz_log *log, const struct kz_change_index *changes,
                          uint64_t application, uint64_t passing, uint64_t to,
                          const struct kz_catalogue *catalogue);

#endif
