/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and verifies consistency proofs for consistency.go, which compares the results with those
 * of Go's checksum database. Leaf N of the tree is the number N, as 8 bytes.
 *
 * Standard input is a sequence of `struct request`, each followed by its proof's hashes. The
 * response to PROVE is the number of hashes (1 byte) and the hashes. The response to VERIFY is 0 or
 * 1 (1 byte). Numbers are little-endian.
 */
#include "log/merkle/proof.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

#include <stdio.h>
#include <string.h>

#define HASH KZ_LEAF_HASH_SIZE

enum { PROVE, VERIFY };

struct request {
    uint8_t kind;
    uint8_t old_size[8];
    uint8_t size[8];
    uint8_t old_root[HASH];
    uint8_t root[HASH];
    uint8_t hash_count;
};

static enum kz_status read_subtree(void *tree, unsigned level, uint64_t number,
                                   uint8_t out_hash[static HASH])
{
    memcpy(out_hash, kz_cached_tree_at(tree, level, number), HASH);
    return KZ_OK;
}

static void prove(struct kz_cached_tree *tree, uint64_t old_size, uint64_t size)
{
    while (tree->size < size) {
        uint8_t record[8];
        uint8_t leaf[HASH];
        kz_put_u64(record, tree->size);
        kz_hash_leaf(record, sizeof record, leaf);
        kz_cached_tree_add(tree, leaf);
    }

    struct kz_subtrees subtrees = {read_subtree, tree};
    struct kz_proof proof;
    enum kz_status status = kz_proof_consistency(&subtrees, old_size, size, &proof);
    KZ_ASSERT(status == KZ_OK);
    (void)putchar((int)proof.count);
    (void)fwrite(proof.hashes, HASH, proof.count, stdout);
}

int main(void)
{
    struct kz_cached_tree tree = {0};
    struct request request;

    while (fread(&request, sizeof request, 1, stdin) == 1) {
        uint64_t old_size = kz_get_u64(request.old_size);
        uint64_t size = kz_get_u64(request.size);
        struct kz_proof proof = {.count = request.hash_count};
        KZ_ASSERT(proof.count <= KZ_PROOF_HASHES_MAX);
        size_t count = fread(proof.hashes, HASH, proof.count, stdin);
        KZ_ASSERT(count == proof.count);

        if (request.kind == VERIFY)
            (void)putchar(
                kz_proof_is_consistent(&proof, old_size, request.old_root, size, request.root));
        else
            prove(&tree, old_size, size);
    }
    kz_cached_tree_finish(&tree);
    return 0;
}
