/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON Web Signature with which a key authenticates a GET request to the gateway. */
#ifndef KZ_FETCH_STAFF_TOKEN_H
#define KZ_FETCH_STAFF_TOKEN_H

#include "client/common/crypto/ed25519_key.h"

#define KZ_STAFF_TOKEN_SIZE      512
#define KZ_STAFF_TOKEN_PATH_SIZE 64

/* Signs a GET of PATH at NOW_S, in seconds since 1970. PATH is shorter than
 * KZ_STAFF_TOKEN_PATH_SIZE, and needs no escaping in JSON. Returns false if memory runs out. */
bool kz_staff_token_sign(const struct kz_key *key, const char *path, int64_t now_s,
                         char out_token[static KZ_STAFF_TOKEN_SIZE]);

#endif
