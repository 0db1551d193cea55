/* SPDX-License-Identifier: Apache-2.0 */
/* Access to a ledger's queue change index, a file that lists how each entry changed the queues. A
 * mirror (a continuously updated copy of the ledger) keeps this file current. For any other ledger,
 * the first query builds the file by replaying the entries, and stores it as DIR/trail for later
 * queries. */
#ifndef KZ_AUDIT_CHANGE_INDEX_BUILDER_H
#define KZ_AUDIT_CHANGE_INDEX_BUILDER_H

#include "client/replay/history/change_index.h"

/* Opens the queue change index of LOG in the directory DATA, and extends it to at least entry TO.
 * If DATA is not writable, the index is not stored, and the next query has to replay the ledger
 * again.
 *
 * Errors: those of kz_replay_run() for an entry up to TO, and those of kz_change_index_open().
 */
enum kz_status kz_audit_open_change_index(const char *data, struct kz_log *log, uint64_t to,
                                          struct kz_change_index *out_changes,
                                          struct kz_error *error);

#endif
