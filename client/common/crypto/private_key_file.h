/* SPDX-License-Identifier: Apache-2.0 */
/* The internal representation of keys, and the PEM file functions that this directory shares. */
#ifndef KZ_CRYPTO_PRIVATE_KEY_FILE_H
#define KZ_CRYPTO_PRIVATE_KEY_FILE_H

#include "client/common/crypto/ed25519_key.h"

#include <openssl/evp.h>

struct kz_key {
    EVP_PKEY *pair;
    uint8_t public_key[KZ_KEY_SIZE];
};

/* A private key algorithm. */
struct kz_pair_kind {
    const char *name;            /* The algorithm's name in error messages. */
    int type;                    /* The OpenSSL key type, such as EVP_PKEY_ED25519. */
    EVP_PKEY *(*generate)(void); /* Generates a key, or returns NULL if memory runs out. */
};

/* These functions read a private key of the given KIND from the PEM file PATH. If the file does not
 * exist, kz_pair_open() first creates it with a new key and mode 0600.
 *
 * Errors: KZ_NOT_FOUND if the file is missing, KZ_USAGE if other users can access it, KZ_MALFORMED
 * if it has no key of that kind, KZ_IO, KZ_NO_MEMORY.
 */
enum kz_status kz_pair_read(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error);
enum kz_status kz_pair_open(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error);

/* Returns true if libcrypto is usable. If memory ran out during its initialization, it may have no
 * default context, and many of its functions would then crash. */
bool kz_crypto_is_available(void);

#endif
