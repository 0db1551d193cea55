/* SPDX-License-Identifier: Apache-2.0 */
/* Web Push encryption and signing, implemented with OpenSSL. */
#include "client/common/crypto/web_push.h"

#include "client/common/crypto/private_key_file.h"
#include "statemachine/base/assert.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <string.h>

#define SALT_SIZE   16
#define KEY_SIZE    16
#define NONCE_SIZE  12
#define TAG_SIZE    16
#define HEADER_SIZE (SALT_SIZE + 4 + 1 + KZ_POINT_SIZE)
#define RECORD      4096

struct kz_push_key {
    EVP_PKEY *pair;
    uint8_t point[KZ_POINT_SIZE];
};

static EVP_PKEY *generate(void)
{
    return EVP_EC_gen("P-256");
}

static bool read_point(const EVP_PKEY *pair, uint8_t out[static KZ_POINT_SIZE])
{
    size_t size = 0;
    return EVP_PKEY_get_octet_string_param(pair, OSSL_PKEY_PARAM_ENCODED_PUBLIC_KEY, out,
                                           KZ_POINT_SIZE, &size) == 1 &&
           size == KZ_POINT_SIZE;
}

/* ---- The server's key ---- */

/* A key file has no checksum, but damage to either half of the key makes the halves disagree. */
static bool has_matching_halves(EVP_PKEY *pair)
{
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(pair, NULL);
    bool is_matching = context != NULL && EVP_PKEY_pairwise_check(context) == 1;

    EVP_PKEY_CTX_free(context);
    return is_matching;
}

enum kz_status kz_push_key_open(const char *path, struct kz_push_key **out_key,
                                struct kz_error *error)
{
    static const struct kz_pair_kind P256 = {"P-256", EVP_PKEY_EC, generate};
    EVP_PKEY *pair = NULL;
    enum kz_status status = kz_pair_open(path, &P256, &pair, error);
    if (status != KZ_OK) return status;

    struct kz_push_key *key = calloc(1, sizeof *key);
    if (key != NULL && EVP_PKEY_get_bits(pair) == 256 && has_matching_halves(pair) &&
        read_point(pair, key->point)) {
        key->pair = pair;
        *out_key = key;
        return KZ_OK;
    }
    free(key);
    EVP_PKEY_free(pair);
    ERR_clear_error();
    return kz_error_set(error, KZ_MALFORMED,
                        "%s has no P-256 key, or is damaged. Restore it from a backup, or move it "
                        "away to get a new key",
                        path);
}

void kz_push_key_destroy(struct kz_push_key *key)
{
    if (key == NULL) return;
    EVP_PKEY_free(key->pair);
    free(key);
}

const uint8_t *kz_push_key_public(const struct kz_push_key *key)
{
    return key->point;
}

/* Converts an ECDSA signature from OpenSSL's DER encoding to 64 bytes: r followed by s. */
static bool from_der(const uint8_t *der, size_t size, uint8_t out[static KZ_SIGNATURE_SIZE])
{
    ECDSA_SIG *numbers = d2i_ECDSA_SIG(NULL, &der, (long)size);
    bool is_valid = numbers != NULL && BN_bn2binpad(ECDSA_SIG_get0_r(numbers), out, 32) == 32 &&
                    BN_bn2binpad(ECDSA_SIG_get0_s(numbers), out + 32, 32) == 32;

    ECDSA_SIG_free(numbers);
    return is_valid;
}

bool kz_push_key_sign(const struct kz_push_key *key, const void *text, size_t size,
                      uint8_t out_signature[static KZ_SIGNATURE_SIZE])
{
    uint8_t der[80];
    size_t der_size = sizeof der;
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_signed = context != NULL &&
                     EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key->pair) == 1 &&
                     EVP_DigestSign(context, der, &der_size, text, size) == 1 &&
                     from_der(der, der_size, out_signature);

    EVP_MD_CTX_free(context);
    if (!is_signed) ERR_clear_error();
    return is_signed;
}

/* ---- Encrypting a message ---- */

/* Derives SIZE bytes, at most 32, with HKDF-SHA-256 (RFC 5869). */
static bool derive(const uint8_t *salt, size_t salt_size, const uint8_t *secret, size_t secret_size,
                   const void *info, size_t info_size, uint8_t *out, size_t size)
{
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, NULL);
    bool is_derived = context != NULL && EVP_PKEY_derive_init(context) == 1 &&
                      EVP_PKEY_CTX_set_hkdf_md(context, EVP_sha256()) == 1 &&
                      EVP_PKEY_CTX_set1_hkdf_salt(context, salt, (int)salt_size) == 1 &&
                      EVP_PKEY_CTX_set1_hkdf_key(context, secret, (int)secret_size) == 1 &&
                      EVP_PKEY_CTX_add1_hkdf_info(context, info, (int)info_size) == 1 &&
                      EVP_PKEY_derive(context, out, &size) == 1;

    EVP_PKEY_CTX_free(context);
    return is_derived;
}

/* Computes the ECDH shared secret of the private key OWN and the public key BROWSER_KEY. */
static bool agree(EVP_PKEY *own, const uint8_t browser_key[static KZ_POINT_SIZE],
                  uint8_t out[static 32])
{
    EVP_PKEY *other = EVP_PKEY_new();
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(own, NULL);
    size_t size = 32;
    bool is_agreed =
        other != NULL && context != NULL && EVP_PKEY_copy_parameters(other, own) == 1 &&
        EVP_PKEY_set1_encoded_public_key(other, browser_key, KZ_POINT_SIZE) == 1 &&
        EVP_PKEY_derive_init(context) == 1 && EVP_PKEY_derive_set_peer(context, other) == 1 &&
        EVP_PKEY_derive(context, out, &size) == 1 && size == 32;

    EVP_PKEY_CTX_free(context);
    EVP_PKEY_free(other);
    return is_agreed;
}

/* Derives the encryption key and the nonce for one message (RFC 8291, section 3.4). OWN is the
 * sender's key pair. HEADER is the message's header, which contains the salt and the sender's
 * public key. BROWSER_KEY and SECRET are the recipient's public key and authentication secret. */
static bool make_key(EVP_PKEY *own, const uint8_t *header, const uint8_t *browser_key,
                     const uint8_t *secret, uint8_t out_key[static KEY_SIZE],
                     uint8_t out_nonce[static NONCE_SIZE])
{
    /* The terminating NUL of both strings is part of the input to HKDF. */
    static const char KEY_INFO[] = "Content-Encoding: aes128gcm";
    static const char NONCE_INFO[] = "Content-Encoding: nonce";
    uint8_t shared[32];
    uint8_t key_material[32];
    uint8_t info[14 + 2 * KZ_POINT_SIZE] = "WebPush: info";

    memcpy(info + 14, browser_key, KZ_POINT_SIZE);
    memcpy(info + 14 + KZ_POINT_SIZE, header + HEADER_SIZE - KZ_POINT_SIZE, KZ_POINT_SIZE);
    return agree(own, browser_key, shared) &&
           derive(secret, KZ_PUSH_SECRET_SIZE, shared, 32, info, sizeof info, key_material, 32) &&
           derive(header, SALT_SIZE, key_material, 32, KEY_INFO, sizeof KEY_INFO, out_key,
                  KEY_SIZE) &&
           derive(header, SALT_SIZE, key_material, 32, NONCE_INFO, sizeof NONCE_INFO, out_nonce,
                  NONCE_SIZE);
}

/* Encrypts TEXT and the delimiter byte 2, which marks the last record (RFC 8188, section 2), and
 * appends the authentication tag. */
static bool seal(const uint8_t *key, const uint8_t *nonce, const void *text, size_t size,
                 uint8_t *out)
{
    static const uint8_t last = 2;
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    int count = 0;
    bool is_sealed =
        context != NULL && EVP_EncryptInit_ex(context, EVP_aes_128_gcm(), NULL, key, nonce) == 1 &&
        EVP_EncryptUpdate(context, out, &count, text, (int)size) == 1 &&
        EVP_EncryptUpdate(context, out + size, &count, &last, 1) == 1 &&
        EVP_EncryptFinal_ex(context, out + size + 1, &count) == 1 &&
        EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, TAG_SIZE, out + size + 1) == 1;

    EVP_CIPHER_CTX_free(context);
    return is_sealed;
}

bool kz_push_encrypt(const uint8_t browser_key[static KZ_POINT_SIZE],
                     const uint8_t secret[static KZ_PUSH_SECRET_SIZE], const void *text,
                     size_t size, uint8_t *out)
{
    uint8_t key[KEY_SIZE];
    uint8_t nonce[NONCE_SIZE];

    KZ_ASSERT(size <= KZ_PUSH_TEXT_MAX);
    if (!kz_crypto_is_available()) return false;
    EVP_PKEY *own = generate();
    out[SALT_SIZE] = out[SALT_SIZE + 1] = out[SALT_SIZE + 3] = 0;
    out[SALT_SIZE + 2] = RECORD >> 8;
    out[SALT_SIZE + 4] = KZ_POINT_SIZE;
    bool is_encrypted = own != NULL && RAND_bytes(out, SALT_SIZE) == 1 &&
                        read_point(own, out + HEADER_SIZE - KZ_POINT_SIZE) &&
                        make_key(own, out, browser_key, secret, key, nonce) &&
                        seal(key, nonce, text, size, out + HEADER_SIZE);

    EVP_PKEY_free(own);
    if (!is_encrypted) ERR_clear_error();
    return is_encrypted;
}
