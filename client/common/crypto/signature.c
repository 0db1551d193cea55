/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies Ed25519 and P-256 signatures with OpenSSL. */
#include "client/common/crypto/signature.h"

#include "client/common/crypto/private_key_file.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"

#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <pthread.h>
#include <string.h>

/* The bytes that precede the 64-byte point in the SubjectPublicKeyInfo of a P-256 key (RFC 5480).
 * They contain id-ecPublicKey, prime256v1, and the byte 4, which marks an uncompressed point. */
static const uint8_t P256[] = {0x30, 0x59, 0x30, 0x13, 0x06, 0x07, 0x2a, 0x86, 0x48,
                               0xce, 0x3d, 0x02, 0x01, 0x06, 0x08, 0x2a, 0x86, 0x48,
                               0xce, 0x3d, 0x03, 0x01, 0x07, 0x03, 0x42, 0x00, 0x04};
#define P256_SPKI_SIZE (sizeof P256 + 64)

static EVP_PKEY *read_ed25519(const uint8_t *spki)
{
    const uint8_t *public_key = spki + KZ_KEY_SPKI_SIZE - KZ_KEY_SIZE;
    uint8_t canonical[KZ_KEY_SPKI_SIZE];

    kz_key_spki(public_key, canonical);
    if (memcmp(spki, canonical, sizeof canonical) != 0) return NULL;
    return EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, NULL, public_key, KZ_KEY_SIZE);
}

/* Returns NULL unless the point is on the curve. In OpenSSL 3.0, d2i_PUBKEY() would take longer
 * than the verification, because it sets up all decoders for each key. */
static EVP_PKEY *read_p256(const uint8_t *spki)
{
    char group[] = SN_X9_62_prime256v1;
    uint8_t point[1 + 64];
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group, sizeof group - 1),
        OSSL_PARAM_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point, sizeof point),
        OSSL_PARAM_END,
    };
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL);
    EVP_PKEY *key = NULL;

    memcpy(point, spki + P256_SPKI_SIZE - sizeof point, sizeof point);
    if (context == NULL || EVP_PKEY_fromdata_init(context) != 1 ||
        EVP_PKEY_fromdata(context, &key, EVP_PKEY_PUBLIC_KEY, parameters) != 1) {
        EVP_PKEY_free(key);
        key = NULL;
    }
    EVP_PKEY_CTX_free(context);
    return key;
}

static bool verify_ed25519(EVP_PKEY *key, const void *text, size_t text_size,
                           const uint8_t *signature)
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_valid = context != NULL && EVP_DigestVerifyInit(context, NULL, NULL, NULL, key) == 1 &&
                    EVP_DigestVerify(context, signature, KZ_SIGNATURE_SIZE, text, text_size) == 1;

    EVP_MD_CTX_free(context);
    return is_valid;
}

/* Converts the signature r‖s to the DER SEQUENCE that OpenSSL requires. Returns its size, or 0 if
 * memory runs out. */
static size_t to_der(const uint8_t *signature, uint8_t out_der[static 80])
{
    ECDSA_SIG *numbers = ECDSA_SIG_new();
    BIGNUM *r = BN_bin2bn(signature, 32, NULL);
    BIGNUM *s = BN_bin2bn(signature + 32, 32, NULL);

    if (numbers == NULL || r == NULL || s == NULL) {
        BN_free(r);
        BN_free(s);
        ECDSA_SIG_free(numbers);
        return 0;
    }
    ECDSA_SIG_set0(numbers, r, s);
    int size = i2d_ECDSA_SIG(numbers, &out_der);
    ECDSA_SIG_free(numbers);
    return size > 0 ? (size_t)size : 0;
}

/* The last P-256 key of a thread. An import has one key for all its entries, and preparing it takes
 * a third of a verification's time. */
static thread_local uint8_t last_spki[P256_SPKI_SIZE];
static pthread_key_t last_context;

static void free_context(void *context)
{
    EVP_PKEY_CTX_free(context);
}

static void create_last_context(void)
{
    int error = pthread_key_create(&last_context, free_context);

    KZ_ASSERT(error == 0);
}

/* Returns a context that verifies with SPKI until this thread's next call, or NULL. */
static EVP_PKEY_CTX *prepare_p256(const uint8_t *spki)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    (void)pthread_once(&once, create_last_context);
    EVP_PKEY_CTX *last = pthread_getspecific(last_context);
    if (last != NULL && memcmp(spki, last_spki, sizeof last_spki) == 0) return last;

    EVP_PKEY *key = read_p256(spki);
    EVP_PKEY_CTX *context = key == NULL ? NULL : EVP_PKEY_CTX_new_from_pkey(NULL, key, NULL);
    EVP_PKEY_free(key);
    if (context == NULL || EVP_PKEY_verify_init(context) != 1 ||
        pthread_setspecific(last_context, context) != 0) {
        EVP_PKEY_CTX_free(context);
        return NULL;
    }
    EVP_PKEY_CTX_free(last);
    memcpy(last_spki, spki, sizeof last_spki);
    return context;
}

static bool verify_p256(const uint8_t *spki, const void *text, size_t text_size,
                        const uint8_t *signature)
{
    uint8_t hash[KZ_SHA256_SIZE];
    uint8_t der[80];
    size_t size = to_der(signature, der);
    EVP_PKEY_CTX *context = prepare_p256(spki);

    kz_sha256(text, text_size, hash);
    return size > 0 && context != NULL &&
           EVP_PKEY_verify(context, der, size, hash, sizeof hash) == 1;
}

bool kz_signature_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                         const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    EVP_PKEY *key = NULL;
    bool is_valid = false;

    if (!kz_crypto_is_available()) return false;
    if (spki_size == KZ_KEY_SPKI_SIZE) {
        key = read_ed25519(spki);
        is_valid = key != NULL && verify_ed25519(key, text, text_size, signature);
    } else if (spki_size == P256_SPKI_SIZE && memcmp(spki, P256, sizeof P256) == 0) {
        is_valid = verify_p256(spki, text, text_size, signature);
    }
    EVP_PKEY_free(key);
    ERR_clear_error();
    return is_valid;
}
