/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses verifier keys. */
#include "client/common/crypto/verifier_key.h"

#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

#define ID_TEXT_SIZE (2 * (size_t)KZ_KEY_ID_SIZE)

bool kz_key_name_is_valid(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] <= ' ' || text[i] > '~' || strchr("+\"\\", text[i]) != NULL) return false;
    }
    return size > 0 && size <= KZ_KEY_NAME_SIZE_MAX;
}

void kz_verifier_key_init(struct kz_verifier_key *key, const char *name, enum kz_key_type type,
                          const uint8_t public_key[static KZ_KEY_SIZE])
{
    uint8_t hashed[KZ_KEY_NAME_SIZE_MAX + 2 + KZ_KEY_SIZE];
    uint8_t hash[KZ_SHA256_SIZE];
    size_t size = strlen(name);

    KZ_ASSERT(kz_key_name_is_valid(name, size));
    *key = (struct kz_verifier_key){.type = type};
    memcpy(key->name, name, size + 1);
    memcpy(key->key, public_key, KZ_KEY_SIZE);

    memcpy(hashed, key->name, size);
    hashed[size] = '\n';
    hashed[size + 1] = (uint8_t)type;
    memcpy(hashed + size + 2, public_key, KZ_KEY_SIZE);
    kz_sha256(hashed, size + 2 + KZ_KEY_SIZE, hash);
    memcpy(key->id, hash, KZ_KEY_ID_SIZE);
}

const char *kz_verifier_key_format(const struct kz_verifier_key *key,
                                   char out_text[static KZ_VERIFIER_KEY_TEXT_SIZE])
{
    uint8_t bytes[1 + KZ_KEY_SIZE] = {(uint8_t)key->type};
    char id[ID_TEXT_SIZE + 1];
    char base64[KZ_BASE64_SIZE(sizeof bytes) + 1];

    memcpy(bytes + 1, key->key, KZ_KEY_SIZE);
    (void)kz_base64_write(bytes, sizeof bytes, base64);
    (void)snprintf(out_text, KZ_VERIFIER_KEY_TEXT_SIZE, "%s+%s+%s", key->name,
                   kz_hex_write(key->id, KZ_KEY_ID_SIZE, id), base64);
    return out_text;
}

static enum kz_status parse_witness(const char *text, size_t size, struct kz_verifier_key *out_key,
                                    struct kz_error *error)
{
    char name[KZ_KEY_NAME_SIZE_MAX + 1] = "";
    char canonical[KZ_VERIFIER_KEY_TEXT_SIZE];
    uint8_t bytes[1 + KZ_KEY_SIZE];
    size_t count = 0;
    const char *plus = memchr(text, '+', size);
    size_t name_size = plus == NULL ? size : (size_t)(plus - text);
    size_t key_offset = name_size + ID_TEXT_SIZE + 2;

    if (!kz_key_name_is_valid(text, name_size) || key_offset >= size || text[key_offset - 1] != '+')
        return kz_error_set(
            error, KZ_MALFORMED,
            "a witness's key must have the form NAME+ID+KEY, where NAME has at most "
            "%d ASCII characters and no spaces; ask its operator for the verifier key",
            KZ_KEY_NAME_SIZE_MAX);
    memcpy(name, text, name_size);
    if (memchr(text, ' ', size) != NULL)
        return kz_error_set(error, KZ_MALFORMED,
                            "the key of %s is followed by other text; give only NAME+ID+KEY", name);
    if (!kz_base64_read(text + key_offset, size - key_offset, bytes, sizeof bytes, &count) ||
        count != sizeof bytes)
        return kz_error_set(error, KZ_MALFORMED,
                            "the key of %s is incomplete or is not an Ed25519 key; copy the whole "
                            "Ed25519 key, not an ML-DSA key",
                            name);
    if (bytes[0] != KZ_KEY_TYPE_COSIGNATURE)
        return kz_error_set(error, KZ_MALFORMED,
                            "the key of %s has the type %u, but a witness's key has the type %d; "
                            "use the witness's verifier key, not the log's",
                            name, bytes[0], KZ_KEY_TYPE_COSIGNATURE);
    kz_verifier_key_init(out_key, name, KZ_KEY_TYPE_COSIGNATURE, bytes + 1);
    if (memcmp(kz_verifier_key_format(out_key, canonical), text, size) == 0) return KZ_OK;
    return kz_error_set(error, KZ_MALFORMED,
                        "the key of %s does not match its ID; copy the whole verifier key again",
                        name);
}

enum kz_status kz_witness_keys_add(struct kz_witness_keys *keys, const char *text, size_t size,
                                   struct kz_error *error)
{
    struct kz_verifier_key key = {.name = ""};
    enum kz_status status = parse_witness(text, size, &key, error);
    if (status != KZ_OK) return status;

    for (unsigned i = 0; i < keys->count; i++) {
        const struct kz_verifier_key *other = &keys->keys[i];
        if (strcmp(other->name, key.name) == 0)
            return kz_error_set(error, KZ_MALFORMED, "the witness %s is listed twice; remove one",
                                key.name);
        if (memcmp(other->key, key.key, KZ_KEY_SIZE) == 0)
            return kz_error_set(error, KZ_MALFORMED,
                                "the witnesses %s and %s have the same public key; remove one",
                                other->name, key.name);
    }
    if (keys->count == KZ_WITNESSES_MAX)
        return kz_error_set(error, KZ_MALFORMED, "there can be at most %d witnesses",
                            KZ_WITNESSES_MAX);
    keys->keys[keys->count++] = key;
    return KZ_OK;
}
