/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON Web Signature with which a key authenticates an HTTP request to the gateway. */
#ifndef KZ_LIB_REQUEST_TOKEN_H
#define KZ_LIB_REQUEST_TOKEN_H

#include "client/common/crypto/ed25519_key.h"

#include <kezek/kezek_client.h>

#define KZ_REQUEST_TOKEN_PATH_SIZE 1024

struct kz_token_request {
    const char *method;
    const char *path; /* With its query string, as it is sent. */
    const void *body; /* NULL if the request has none. */
    size_t body_size;
};

/* Signs REQUEST at NOW_S, in seconds since 1970. Its method and path must be valid for
 * kezek_client_sign_request(). Returns false if memory runs out. */
bool kz_request_token_sign(const struct kz_key *key, const struct kz_token_request *request,
                           int64_t now_s, char out_token[static KEZEK_TOKEN_SIZE]);

#endif
