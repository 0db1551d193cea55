/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the hashes that a checkpoint needs. The I/O shell runs this on a separate thread
 * whenever the core requests the hashes. It reads the disk, so it is not part of the core
 * itself. */
#ifndef KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H
#define KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H

#include "log/merkle/tree.h"
#include "node/core/core.h"

#include <stdatomic.h>

/* Computes the hashes that REQUEST asks for, and releases the memory that REQUEST points to. TREE
 * is the Merkle tree of the entries of LOG that earlier calls have hashed. The first call can take
 * a minute, so the work is abandoned once IS_STOPPING is set.
 * Errors: the same as for kz_log_read_leaves(). OUT_HASHES then has the first index that was not
 * hashed. */
enum kz_status kz_checkpoint_hashing_run(struct kz_hash_request *request, struct kz_log *log,
                                         struct kz_tree *tree, const atomic_bool *is_stopping,
                                         struct kz_hashes *out_hashes, struct kz_error *error);

#endif
