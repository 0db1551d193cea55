/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/sim_keys.h"

#include "client/common/crypto/ed25519_key.h"
#include "log/merkle/sha256.h"
#include "node/core/limits.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

#define ACTORS_MAX 128

const uint8_t *kz_sim_actor_key(uint32_t number)
{
    static uint8_t keys[ACTORS_MAX][KZ_PUBLIC_KEY_SIZE];
    KZ_ASSERT(number < ACTORS_MAX);
    memset(keys[number], 0xc1, KZ_PUBLIC_KEY_SIZE);
    kz_put_u32(keys[number], number);
    return keys[number];
}

/* Fills OUT with the signature of TEXT by the key SPKI. */
static void sign(const uint8_t *spki, size_t spki_size, const void *text, size_t size,
                 uint8_t out[static KZ_SIGNATURE_SIZE])
{
    uint8_t both[UINT8_MAX + KZ_SIGNED_TEXT_SIZE_MAX];
    memcpy(both, spki, spki_size);
    memcpy(both + spki_size, text, size);
    kz_sha256(both, spki_size + size, out);
    memcpy(out + KZ_SHA256_SIZE, out, KZ_SHA256_SIZE);
}

size_t kz_sim_sign(uint8_t *record, size_t size, uint32_t signer,
                   const uint8_t cluster[static KZ_ID_SIZE], int64_t signed_at)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t spki[KZ_KEY_SPKI_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    kz_key_spki(kz_sim_actor_key(signer), spki);
    size_t text_size = kz_record_signed_text(record, size, cluster, signed_at, text);
    sign(spki, sizeof(spki), text, text_size, signature);
    const struct kz_signature made = {signed_at, spki, sizeof(spki), signature};
    return kz_record_add_signature(record, size, &made);
}

enum kz_check kz_sim_check(const uint8_t *record, size_t size,
                           const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t right[KZ_SIGNATURE_SIZE];
    struct kz_entry entry;
    if (kz_record_decode(record, size, &entry) != KZ_OK) return KZ_CHECK_INVALID;
    const struct kz_signature *signature = &entry.signature;
    if (signature->key_size == 0) return KZ_CHECK_INVALID;
    size_t text_size = kz_record_signed_text(record, size - kz_record_signature_size(&entry),
                                             cluster, signature->signed_at, text);
    sign(signature->key, signature->key_size, text, text_size, right);
    if (memcmp(right, signature->bytes, KZ_SIGNATURE_SIZE) != 0) return KZ_CHECK_INVALID;
    int64_t off_ms = now_ms - signature->signed_at;
    return off_ms >= -KZ_SIGNED_MS && off_ms <= KZ_SIGNED_MS ? KZ_CHECK_VALID : KZ_CHECK_STALE;
}

/* Asserts that NODE signs no second text of one entry. After results rotted it may sign the same
 * text again. */
static void note_text(struct kz_sim_node *node, const char *text, size_t size)
{
    struct kz_sim_signed made = {.at = strtoull(strchr(text, '\n') + 1, NULL, 10)};
    kz_sha256(text, size, made.hash);
    for (uint32_t i = 0; i < node->text_count; i++) {
        if (node->texts[i].at != made.at) continue;
        KZ_ASSERT(memcmp(node->texts[i].hash, made.hash, KZ_HASH_SIZE) == 0);
        return;
    }
    node->texts =
        kz_alloc_reserve(node->texts, node->text_count, &node->text_capacity, sizeof(made));
    node->texts[node->text_count++] = made;
}

bool kz_sim_sign_text(const void *node, const void *text, size_t size,
                      uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    struct kz_sim_node *signer = (struct kz_sim_node *)(uintptr_t)node;
    note_text(signer, text, size);
    sign(signer->key, KZ_PUBLIC_KEY_SIZE, text, size, out_signature);
    return true;
}

bool kz_sim_is_signed(const uint8_t key[static KZ_PUBLIC_KEY_SIZE], const void *text, size_t size,
                      const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    uint8_t right[KZ_SIGNATURE_SIZE];
    sign(key, KZ_PUBLIC_KEY_SIZE, text, size, right);
    return memcmp(right, signature, KZ_SIGNATURE_SIZE) == 0;
}
