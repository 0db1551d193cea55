/* SPDX-License-Identifier: Apache-2.0 */
/* Runs each algorithm once, with the code that the programs use. */
#include "client/common/crypto/self_test.h"

#include "client/common/crypto/hmac.h"
#include "client/common/crypto/private_key_file.h"
#include "client/common/crypto/tls.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <openssl/conf.h>
#include <openssl/err.h>
#include <string.h>

#define SPKI_SIZE_MAX 91

struct known_signature {
    const char *spki;
    const char *text;
    const char *signature;
};

/* RFC 8032, section 7.1, test 2. */
static const struct known_signature ED25519 = {
    "302a300506032b6570032100"
    "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c",
    "r",
    "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
    "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"};

/* RFC 6979, section A.2.5. */
static const struct known_signature P256 = {
    "3059301306072a8648ce3d020106082a8648ce3d03010703420004"
    "60fed4ba255a9d31c961eb74c6356d68c049b8923b61fa6ce669622e60f29fb6"
    "7903fe1008b8bc99a41ae9e95628bc64f2f1b20c2d7e9f5177a3c294d4462299",
    "sample",
    "efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716"
    "f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8"};

static bool can_verify(const struct known_signature *known)
{
    uint8_t spki[SPKI_SIZE_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    size_t spki_size = strlen(known->spki) / 2;
    bool is_decoded = kz_hex_read(known->spki, spki, spki_size) &&
                      kz_hex_read(known->signature, signature, sizeof signature);

    KZ_ASSERT(is_decoded);
    return kz_signature_verify(spki, spki_size, known->text, strlen(known->text), signature);
}

static bool can_hash(void)
{
    static const uint8_t key[KZ_MAC_SIZE];
    uint8_t mac[KZ_MAC_SIZE];
    return kz_mac(key, key, sizeof key, mac);
}

static bool can_use_tls(void)
{
    struct kz_key *key = kz_key_create();
    struct kz_tls_context *context = key == NULL ? NULL : kz_tls_context_create(key);
    bool is_created = context != NULL;

    kz_tls_context_destroy(context);
    kz_key_destroy(key);
    return is_created;
}

/* Returns the name of the first algorithm that fails, or NULL. */
static const char *find_missing(enum kz_crypto_use use)
{
    if (!can_verify(&ED25519)) return "Ed25519";
    if (!can_verify(&P256)) return "P-256";
    if (!can_hash()) return "SHA-256";
    if (use == KZ_CRYPTO_TLS && !can_use_tls())
        return "TLS 1.3 with Ed25519, X25519 and AES-128 (security level 3 or lower)";
    return NULL;
}

enum kz_status kz_crypto_self_test(enum kz_crypto_use use, struct kz_error *error)
{
    errno = 0;
    const char *missing = find_missing(use);
    if (missing == NULL) return KZ_OK;
    if (errno == ENOMEM || !kz_crypto_is_available())
        return kz_error_set(error, KZ_NO_MEMORY, "out of memory for OpenSSL");

    char *path = CONF_get1_default_config_file();
    (void)kz_error_set(error, KZ_UNAVAILABLE,
                       "OpenSSL on this machine does not allow %s, which Kezek needs. Allow it in "
                       "OpenSSL's configuration, %s, or set OPENSSL_CONF to another file",
                       missing, path != NULL ? path : "openssl.cnf");
    OPENSSL_free(path);
    ERR_clear_error();
    return KZ_UNAVAILABLE;
}
