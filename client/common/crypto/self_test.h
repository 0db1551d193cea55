/* SPDX-License-Identifier: Apache-2.0 */
/* Tests that OpenSSL's configuration allows the algorithms that Kezek needs. Without this test, a
 * forbidden algorithm would look like a wrong signature or a damaged key. */
#ifndef KZ_CRYPTO_SELF_TEST_H
#define KZ_CRYPTO_SELF_TEST_H

#include "statemachine/base/status.h"

enum kz_crypto_use {
    KZ_CRYPTO_SIGNATURES, /* Ed25519, P-256 and SHA-256. */
    KZ_CRYPTO_TLS,        /* Those, and the TLS of connections to nodes. */
};

/* Errors: KZ_UNAVAILABLE (ERROR names the algorithm and OpenSSL's configuration file),
 * KZ_NO_MEMORY. */
enum kz_status kz_crypto_self_test(enum kz_crypto_use use, struct kz_error *error);

#endif
