/* SPDX-License-Identifier: Apache-2.0 */
/* The inside of a key, for the files of this folder. */
#ifndef KZ_CRYPTO_KEY_PAIR_H
#define KZ_CRYPTO_KEY_PAIR_H

#include "client/common/crypto/key.h"

#include <openssl/evp.h>

struct kz_key {
    EVP_PKEY *pair;
    uint8_t public_key[KZ_KEY_SIZE];
};

/* A kind of private key. */
struct kz_pair_kind {
    const char *name;        /* for people */
    int type;                /* EVP_PKEY_… */
    EVP_PKEY *(*draw)(void); /* makes a new one; NULL without memory */
};

/* Read the key of the PEM file PATH; the second makes it first when it is missing, as kz_key_open()
 * does. Errors: those of kz_key_read(). */
enum kz_status kz_pair_read(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error);
enum kz_status kz_pair_open(const char *path, const struct kz_pair_kind *kind, EVP_PKEY **out_pair,
                            struct kz_error *error);

/* Returns: whether libcrypto can be used. Without memory it may have no default context, and then
 * many of its functions would crash. */
bool kz_crypto_is_there(void);

#endif
