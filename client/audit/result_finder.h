/* SPDX-License-Identifier: Apache-2.0 */
/* Finds whether the rules accepted single entries. A downloaded ledger has no stored results, and a
 * stopped node may lack the last ones, so those are computed when they are needed. */
#ifndef KZ_AUDIT_RESULT_FINDER_H
#define KZ_AUDIT_RESULT_FINDER_H

#include "log/log.h"
#include "statemachine/rules/machine.h"

/* A zeroed struct is ready for use. */
struct kz_result_finder {
    struct kz_machine *machine; /* It is NULL until a result is missing. */
};

/* Finds whether the entry INDEX of LOG was refused. INDEX must grow from call to call, and all
 * calls together replay the ledger at most once.
 * Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_result_finder_find(struct kz_result_finder *finder, struct kz_log *log,
                                     uint64_t index, bool *out_is_refused, struct kz_error *error);
void kz_result_finder_finish(struct kz_result_finder *finder);

#endif
