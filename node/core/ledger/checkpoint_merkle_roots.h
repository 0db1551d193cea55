/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the hashes that a checkpoint needs. The I/O shell runs this on a separate thread
 * whenever the core requests the hashes. It reads the disk, so it is not part of the core
 * itself. */
#ifndef KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H
#define KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H

#include "log/merkle/tree.h"
#include "node/core/core.h"

#include <stdatomic.h>

/* Computes a checkpoint's two Merkle roots: that of the entries of LOG up to `request->at`, and
 * that of the queue positions in REQUEST. It then frees REQUEST's copy of the queues.
 *
 * TREE holds the entries that earlier calls have hashed, and this call adds the newer ones. The
 * first call can take a minute, so it ends early if IS_STOPPING becomes true. After an early end or
 * an error, `out_hashes->unread` is the index of the first entry that was not hashed.
 *
 * Errors from reading LOG: KZ_NOT_FOUND, KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY.
 */
enum kz_status kz_checkpoint_roots_compute(struct kz_hash_request *request, struct kz_log *log,
                                           struct kz_tree *tree, const atomic_bool *is_stopping,
                                           struct kz_hashes *out_hashes, struct kz_error *error);

#endif
