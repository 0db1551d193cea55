/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies Ed25519 and P-256 signatures with OpenSSL. */
#include "client/common/crypto/signature.h"

#include "client/common/crypto/private_key_file.h"

#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/x509.h>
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

static bool verify_p256(EVP_PKEY *key, const void *text, size_t text_size, const uint8_t *signature)
{
    uint8_t der[80];
    size_t size = to_der(signature, der);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_valid = size > 0 && context != NULL &&
                    EVP_DigestVerifyInit(context, NULL, EVP_sha256(), NULL, key) == 1 &&
                    EVP_DigestVerify(context, der, size, text, text_size) == 1;

    EVP_MD_CTX_free(context);
    return is_valid;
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
        key = d2i_PUBKEY(NULL, &spki, (long)spki_size);
        is_valid = key != NULL && verify_p256(key, text, text_size, signature);
    }
    EVP_PKEY_free(key);
    ERR_clear_error();
    return is_valid;
}
