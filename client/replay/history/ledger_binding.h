/* SPDX-License-Identifier: Apache-2.0 */
/* A binding records the ledger file from which a derived file was built. The derived files are the
 * queue change index and state images. Queries use them without checking them against the ledger,
 * so a forged one would give wrong answers. A derived file is therefore trusted only if its binding
 * matches the ledger file next to it. In a copied directory the ledger has a different inode, so
 * all derived files that came with the copy are ignored. */
#ifndef KZ_HISTORY_LEDGER_BINDING_H
#define KZ_HISTORY_LEDGER_BINDING_H

#include "statemachine/base/status.h"

#include <stdint.h>

struct kz_ledger_binding {
    /* The ledger file is identified by its device number, its inode number and its creation
     * time. */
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
