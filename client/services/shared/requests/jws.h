/* SPDX-License-Identifier: Apache-2.0 */
/* Verification of signed requests. Staff and partners sign a request with a compact JSON Web
 * Signature (JWS, RFC 7515). Browsers use the algorithm ES256, and keys made by `kezek` use EdDSA
 * (RFC 8037). The JWS header contains the public key, and the payload contains the request's
 * method, path and time, and the hash of its body if it has one. */
#ifndef KZ_REQUESTS_JWS_H
#define KZ_REQUESTS_JWS_H

#include "client/services/shared/requests/http_query.h"

#include <stdint.h>

#define KZ_JWS_VALID_S 300

/* The parts of a request that a signature covers. */
struct kz_jws_target {
    enum kz_http_method method;
    const char *path;
    const char *query;
    const char *body; /* The exact bytes, or "" if the request has no body. */
    size_t body_size;
};

/* Verifies that TOKEN is a valid JWS for REQUEST's method, path, query and body. NOW_S is the real
 * time, in seconds since 1970. On success, returns NULL and writes the hash that identifies the
 * signing key in the ledger to OUT_KEY_HASH. Otherwise returns an error message for developers. */
const char *kz_jws_check(const char *token, const struct kz_jws_target *request, int64_t now_s,
                         uint8_t out_key_hash[static 32]);

/* Returns the time at which TOKEN was signed, by the signer's clock, in seconds since 1970.
 * kz_jws_check() must have accepted the token. */
int64_t kz_jws_issued_s(const char *token);

#endif
