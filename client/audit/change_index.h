/* SPDX-License-Identifier: Apache-2.0 */
/* The trail of any ledger. A follower keeps one; elsewhere the first question costs a replay, which
 * leaves DIR/trail for the next. */
#ifndef KZ_AUDIT_CHANGE_INDEX_H
#define KZ_AUDIT_CHANGE_INDEX_H

#include "client/replay/history/change_index.h"

/* Opens the trail of DATA's LOG, with all steps up to the entry TO at least. Where DATA can not be
 * written, the next question costs a replay too. Errors: those of kz_replay_run() about an entry up
 * to TO, and those of kz_change_index_open(). */
enum kz_status kz_audit_open_trail(const char *data, struct kz_log *log, uint64_t to,
                                   struct kz_change_index *out_trail, struct kz_error *error);

#endif
