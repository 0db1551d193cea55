/* SPDX-License-Identifier: Apache-2.0 */
/* Ed25519 key pairs, implemented with OpenSSL. */
#include "client/common/crypto/ed25519_key.h"

#include "client/common/crypto/private_key_file.h"

#include <openssl/err.h>
#include <stdlib.h>

/* Creates a key that takes ownership of PAIR. Returns NULL if PAIR is NULL or memory runs out. */
static struct kz_key *create(EVP_PKEY *pair)
{
    struct kz_key *key = calloc(1, sizeof *key);
    size_t size = KZ_KEY_SIZE;

    if (key == NULL || pair == NULL ||
        EVP_PKEY_get_raw_public_key(pair, key->public_key, &size) != 1) {
        EVP_PKEY_free(pair);
        free(key);
        ERR_clear_error();
        return NULL;
    }
    key->pair = pair;
    return key;
}

struct kz_key *kz_key_create(void)
{
    return kz_crypto_is_available() ? create(EVP_PKEY_Q_keygen(NULL, NULL, "ED25519")) : NULL;
}

void kz_key_destroy(struct kz_key *key)
{
    if (key == NULL) return;
    EVP_PKEY_free(key->pair);
    free(key);
}

/* ---- Key files ---- */

static EVP_PKEY *generate(void)
{
    return EVP_PKEY_Q_keygen(NULL, NULL, "ED25519");
}

static const struct kz_pair_kind KIND = {"Ed25519", EVP_PKEY_ED25519, generate};

/* Completes the loading of a key file. STATUS is the outcome of reading PAIR from PATH. If the read
 * succeeded, wraps PAIR in a new key, which takes ownership of it. If the read failed, returns
 * STATUS. */
static enum kz_status finish(enum kz_status status, EVP_PKEY *pair, const char *path,
                             struct kz_key **out_key, struct kz_error *error)
{
    if (status != KZ_OK) return status;
    struct kz_key *key = create(pair);
    if (key == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory for the key %s", path);
    *out_key = key;
    return KZ_OK;
}

enum kz_status kz_key_read(const char *path, struct kz_key **out_key, struct kz_error *error)
{
    EVP_PKEY *pair = NULL;
    enum kz_status status = kz_pair_read(path, &KIND, &pair, error);
    return finish(status, pair, path, out_key, error);
}

enum kz_status kz_key_open(const char *path, struct kz_key **out_key, struct kz_error *error)
{
    EVP_PKEY *pair = NULL;
    enum kz_status status = kz_pair_open(path, &KIND, &pair, error);
    return finish(status, pair, path, out_key, error);
}

/* ---- Public keys and signing ---- */

const uint8_t *kz_key_public(const struct kz_key *key)
{
    return key->public_key;
}

bool kz_key_sign(const struct kz_key *key, const void *text, size_t size,
                 uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    size_t signature_size = KZ_SIGNATURE_SIZE;
    bool is_signed = context != NULL &&
                     EVP_DigestSignInit(context, NULL, NULL, NULL, key->pair) == 1 &&
                     EVP_DigestSign(context, out_signature, &signature_size, text, size) == 1;

    EVP_MD_CTX_free(context);
    if (!is_signed) ERR_clear_error();
    return is_signed;
}
