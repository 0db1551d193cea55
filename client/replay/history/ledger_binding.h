/* SPDX-License-Identifier: Apache-2.0 */
/* A binding that ties derived files (the queue change index and state images) to the ledger file
 * from which they were built. Queries rely on these files without replaying the ledger, so they are
 * trusted only next to that exact file. A copy of the ledger has a different inode, so forged
 * derived files in a copied directory are ignored. */
#ifndef KZ_HISTORY_LEDGER_BINDING_H
#define KZ_HISTORY_LEDGER_BINDING_H

#include "statemachine/base/status.h"

#include <stdint.h>

struct kz_ledger_binding {
    /* The device of the ledger file. The next fields are its inode and its creation time. */
    uint64_t device;
    uint64_t inode;
    int64_t created_s;
    int64_t created_ns;
};

/* Reads the device, inode and creation time of the ledger file in the directory DATA.
 * Errors: KZ_IO or KZ_USAGE if the file's metadata cannot be read. */
enum kz_status kz_ledger_binding_read(const char *data, struct kz_ledger_binding *out,
                                      struct kz_error *error);

#endif
