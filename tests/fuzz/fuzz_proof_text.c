/* SPDX-License-Identifier: Apache-2.0 */
/* A proof as anybody may send it. What was read has one spelling, up to its signatures. What is
 * right leads to the one root that the keys of tests/client/replay/proof/golden signed. */
#include "client/replay/proof/proof_text.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <string.h>

#define ROOT "6e717327ef8913373046f720b4141e4462642899472384cd1775f52d2a83f870"

static const char *const keys[] = {
    "8a88e3dd7409f195fd52db2d3cba5d72ca6709bf1d94121bf3748801b40f6f5c",
    "8139770ea87d175f56a35466c34c7ecccb8d8a91b4ee37a25df60f5b8fc9b394",
    "ed4928c628d1c2c6eae90338905995612959273a5c63f93636c14614ac8737d1",
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(const struct kz_proof_text *proof)
{
    struct kz_trusted_cluster known = {.count = 3};
    struct kz_signers signers;
    struct kz_error error;
    char root[2 * KZ_HASH_SIZE + 1];

    memcpy(known.id, proof->checkpoint.cluster, KZ_ID_SIZE);
    for (unsigned i = 0; i < known.count; i++) {
        known.nodes[i].id = i + 1;
        KZ_ASSERT(kz_hex_read(keys[i], known.nodes[i].key, KZ_KEY_SIZE));
    }
    if (kz_proof_text_check(proof, &known, &signers, &error) != KZ_OK) return;
    kz_hex_write(proof->checkpoint.fields.root, KZ_HASH_SIZE, root);
    KZ_ASSERT(strcmp(root, ROOT) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct kz_proof_text proof;
    static char again[KZ_PROOF_TEXT_SIZE];
    struct kz_error error;
    size_t written = 0;

    if (kz_proof_text_parse((const char *)data, size, &proof, &error) != KZ_OK) return 0;
    const uint8_t *cluster = proof.checkpoint.cluster;
    const struct kz_checkpoint_fields *fields = &proof.checkpoint.fields;
    if (proof.kind == KZ_PROOF_OF_ENTRY)
        written = kz_proof_text_of_entry(cluster, fields, &proof.entry, again);
    if (proof.kind == KZ_PROOF_OF_POSITION)
        written = kz_proof_text_of_position(cluster, fields, &proof.position, again);
    KZ_ASSERT(written <= size && memcmp(again, data, written) == 0);
    check(&proof);
    return 0;
}
