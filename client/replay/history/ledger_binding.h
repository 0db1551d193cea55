/* SPDX-License-Identifier: Apache-2.0 */
/* Which ledger's file something was made beside. What answers questions in the ledger's place is
 * believed only there: nobody can slip a false one under a copy. */
#ifndef KZ_HISTORY_LEDGER_BINDING_H
#define KZ_HISTORY_LEDGER_BINDING_H

#include "statemachine/base/status.h"

#include <stdint.h>

struct kz_ledger_binding {
    uint64_t device; /* of the ledger's file, and so on */
    uint64_t inode;
    int64_t born_s;
    int64_t born_ns;
};

/* Finds out about the ledger of DATA. Errors: KZ_IO, KZ_USAGE. */
enum kz_status kz_ledger_binding_read(const char *data, struct kz_ledger_binding *out,
                                      struct kz_error *error);

#endif
