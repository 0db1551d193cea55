/* SPDX-License-Identifier: Apache-2.0 */
/* The writer of the audit's tables, which `kezek-audit tables` and the audit page share.
 *
 * Invariants:
 * 1. The bytes depend only on the entries and the verdict.
 * 2. An application's row has the same cells as its latest change.
 */
#ifndef KZ_AUDIT_TABLES_WRITER_H
#define KZ_AUDIT_TABLES_WRITER_H

#include "client/audit/tables/layout.h"
#include "client/audit/verification/verdict.h"

/* Replays the entries 1 to LAST of LOG, which got VERDICT, and writes their tables to FILES. The
 * caller flushes and closes these, and checks that for errors.
 * Errors: KZ_NO_SPACE, and those of kz_replay_run(). */
enum kz_status kz_tables_write(struct kz_log *log, const struct kz_verdict *verdict, uint64_t last,
                               FILE *const files[static KZ_TABLES_FILE_COUNT],
                               struct kz_error *error);

#endif
