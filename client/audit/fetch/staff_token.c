/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a compact JWS (RFC 7515) with the algorithm EdDSA (RFC 8037). */
#include "client/audit/fetch/staff_token.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define PART_SIZE 128

/* Writes unpadded base64url, and returns a pointer to its terminating zero. */
static char *write_base64url(const void *bytes, size_t size, char *out)
{
    (void)kz_base64_write(bytes, size, out);
    for (; *out != '\0' && *out != '='; out++) {
        if (*out == '+') *out = '-';
        if (*out == '/') *out = '_';
    }
    *out = '\0';
    return out;
}

bool kz_staff_token_sign(const struct kz_key *key, const char *path, int64_t now_s,
                         char out_token[static KZ_STAFF_TOKEN_SIZE])
{
    char public_key[KZ_BASE64_SIZE(KZ_KEY_SIZE) + 1];
    char header[PART_SIZE];
    char payload[PART_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];

    KZ_ASSERT(strlen(path) < KZ_STAFF_TOKEN_PATH_SIZE);
    (void)write_base64url(kz_key_public(key), KZ_KEY_SIZE, public_key);
    (void)snprintf(header, sizeof header,
                   "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"%s\"}}",
                   public_key);
    (void)snprintf(payload, sizeof payload,
                   "{\"method\":\"GET\",\"path\":\"%s\",\"iat\":%" PRId64 "}", path, now_s);

    char *end = write_base64url(header, strlen(header), out_token);
    *end++ = '.';
    end = write_base64url(payload, strlen(payload), end);
    if (!kz_key_sign(key, out_token, (size_t)(end - out_token), signature)) return false;
    *end++ = '.';
    (void)write_base64url(signature, sizeof signature, end);
    return true;
}
