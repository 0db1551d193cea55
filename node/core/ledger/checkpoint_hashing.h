/* SPDX-License-Identifier: Apache-2.0 */
/* What the runner does for a kz_hash_order, on a thread of its own. It is no part of the core. */
#ifndef KZ_LEDGER_CHECKPOINT_HASHING_H
#define KZ_LEDGER_CHECKPOINT_HASHING_H

#include "log/merkle/tree.h"
#include "node/core/core.h"

#include <stdatomic.h>

/* Works out the hashes of ORDER, and releases what it points to. TREE has the leaves of the entries
 * that were hashed before, in this LOG. The first time this can take a minute, so it is given up
 * when the process IS_STOPPING. Errors: as kz_log_read_leaves(); OUT_HASHES then says where. */
enum kz_status kz_hashing_work(struct kz_hash_order *order, struct kz_log *log,
                               struct kz_tree *tree, const atomic_bool *is_stopping,
                               struct kz_hashes *out_hashes, struct kz_error *error);

#endif
