/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the hashes that a checkpoint needs. The I/O shell runs this on a separate thread
 * whenever the core requests the hashes. It reads the disk, so it is not part of the core
 * itself. */
#ifndef KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H
#define KZ_LEDGER_CHECKPOINT_MERKLE_ROOTS_H

#include "log/merkle/tree.h"
#include "node/core/core.h"

/* Adds the next entries of LOG to TREE: at most KZ_HASHED_AT_ONCE, and none after the index AT.
 *
 * Errors from reading LOG: KZ_NOT_FOUND, KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY.
 */
enum kz_status kz_checkpoint_tree_extend(struct kz_tree *tree, struct kz_log *log, uint64_t at,
                                         struct kz_error *error);

/* Computes a checkpoint's two Merkle roots: that of TREE, and that of the queue positions in
 * REQUEST. It then frees REQUEST's copy of the queues. If TREE does not reach `request->at`, it
 * only sets `out_hashes->failed_index` to the first missing entry. */
void kz_checkpoint_roots_compute(struct kz_hash_request *request, const struct kz_tree *tree,
                                 struct kz_hashes *out_hashes);

#endif
