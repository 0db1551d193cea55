/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the two Merkle roots of a checkpoint. One covers the ledger's entries, and comes from a
 * tree that is extended with the new entries. The other covers the queue positions of the
 * waiting applications. */
#include "node/core/ledger/checkpoint_merkle_roots.h"

#include "log/log.h"
#include "node/core/limits.h"

enum kz_status kz_checkpoint_tree_extend(struct kz_tree *tree, struct kz_log *log, uint64_t at,
                                         struct kz_error *error)
{
    uint8_t leaves[KZ_HASHED_AT_ONCE][KZ_HASH_SIZE];
    uint64_t left = at - tree->size;
    uint32_t count = left < KZ_HASHED_AT_ONCE ? (uint32_t)left : KZ_HASHED_AT_ONCE;
    enum kz_status status = kz_log_read_leaves(log, tree->size + 1, count, leaves, error);
    if (status == KZ_OK) kz_tree_add_all(tree, leaves, count);
    return status;
}

void kz_checkpoint_roots_compute(struct kz_hash_request *request, const struct kz_tree *tree,
                                 struct kz_hashes *out_hashes)
{
    struct kz_hashes hashes = {.at = request->at, .queues = request->waiting.count};
    if (tree->size >= request->at) {
        kz_tree_root(tree, hashes.root);
        if (hashes.queues > 0)
            kz_positions_root(request->waiting.queues, hashes.queues, hashes.positions);
    } else {
        hashes.failed_index = tree->size + 1;
    }
    *out_hashes = hashes;
    kz_waiting_release(&request->waiting, &kz_allocator_system);
}
