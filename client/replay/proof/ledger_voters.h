/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the voter history of a ledger on disk. */
#ifndef KZ_PROOF_LEDGER_VOTERS_H
#define KZ_PROOF_LEDGER_VOTERS_H

#include "client/lib/trust/voter_history.h"
#include "log/log.h"

/* Reads the voter history of the entries 1 to LAST. It reads only the `membership` entries, and no
 * thread may append to LOG meanwhile. Errors: those of kz_log_read(), KZ_NEWER, and KZ_CORRUPT if
 * such an entry cannot be decoded. */
enum kz_status kz_ledger_voters_read(struct kz_log *log, uint64_t last,
                                     struct kz_voter_history *out_history, struct kz_error *error);

#endif
