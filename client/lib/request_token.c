/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a compact JWS (RFC 7515) with the algorithm EdDSA (RFC 8037). */
#include "client/lib/request_token.h"

#include "client/lib/client.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define METHOD_SIZE  8
#define HEADER_SIZE  128
#define PAYLOAD_SIZE (KZ_REQUEST_TOKEN_PATH_SIZE + 128)

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
/* The characters of a path and a query (RFC 3986). None needs escaping in JSON. */
#define PATH_CHARACTERS CAPITALS "abcdefghijklmnopqrstuvwxyz0123456789-._~!$&'()*+,;=:@/?%"

static_assert(KZ_BASE64_SIZE(HEADER_SIZE) + KZ_BASE64_SIZE(PAYLOAD_SIZE) +
                      KZ_BASE64_SIZE(KZ_SIGNATURE_SIZE) + 3 <=
                  KEZEK_TOKEN_SIZE,
              "every token fits");

static void write_payload(const struct kz_token_request *request, int64_t now_s,
                          char out[static PAYLOAD_SIZE])
{
    uint8_t hash[KZ_SHA256_SIZE];
    char text[KZ_BASE64_SIZE(KZ_SHA256_SIZE) + 1];
    char member[sizeof text + 20] = "";

    if (request->body != NULL) {
        kz_sha256(request->body, request->body_size, hash);
        (void)kz_base64url_write(hash, sizeof hash, text);
        (void)snprintf(member, sizeof member, ",\"body_sha256\":\"%s\"", text);
    }
    int size =
        snprintf(out, PAYLOAD_SIZE, "{\"method\":\"%s\",\"path\":\"%s\",\"iat\":%" PRId64 "%s}",
                 request->method, request->path, now_s, member);
    KZ_ASSERT(size < PAYLOAD_SIZE);
}

bool kz_request_token_sign(const struct kz_key *key, const struct kz_token_request *request,
                           int64_t now_s, char out_token[static KEZEK_TOKEN_SIZE])
{
    char public_key[KZ_BASE64_SIZE(KZ_KEY_SIZE) + 1];
    char header[HEADER_SIZE];
    char payload[PAYLOAD_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];

    (void)kz_base64url_write(kz_key_public(key), KZ_KEY_SIZE, public_key);
    (void)snprintf(header, sizeof header,
                   "{\"alg\":\"EdDSA\",\"jwk\":{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"%s\"}}",
                   public_key);
    write_payload(request, now_s, payload);

    char *end = kz_base64url_write(header, strlen(header), out_token);
    *end++ = '.';
    end = kz_base64url_write(payload, strlen(payload), end);
    if (!kz_key_sign(key, out_token, (size_t)(end - out_token), signature)) return false;
    *end++ = '.';
    (void)kz_base64url_write(signature, sizeof signature, end);
    return true;
}

enum kezek_code kezek_client_sign_request(const struct kezek_client *client, const char *method,
                                          const char *path, const void *body, size_t body_size,
                                          char out_token[KEZEK_TOKEN_SIZE],
                                          struct kezek_error *error)
{
    const struct kz_token_request request = {method, path, body, body_size};

    if (client == NULL || method == NULL || path == NULL || out_token == NULL ||
        (body == NULL && body_size > 0))
        return kz_fail_null(error);
    size_t size = strspn(method, CAPITALS);
    if (size == 0 || size >= METHOD_SIZE || method[size] != '\0')
        return kz_fail(error, KEZEK_USAGE, "the method must be such as GET or POST, not \"%.20s\"",
                       method);
    if (path[0] != '/')
        return kz_fail(error, KEZEK_USAGE,
                       "the path must begin with /, without a scheme or host, not \"%.60s\"", path);
    size = strspn(path, PATH_CHARACTERS);
    if (path[size] != '\0')
        return kz_fail(error, KEZEK_USAGE,
                       "byte %zu of the path is not allowed in a URL; percent-encode it", size + 1);
    if (size >= KZ_REQUEST_TOKEN_PATH_SIZE)
        return kz_fail(error, KEZEK_USAGE, "the path must have at most %d bytes, not %zu",
                       KZ_REQUEST_TOKEN_PATH_SIZE - 1, size);
    if (!kz_request_token_sign(client->key, &request, time(NULL), out_token))
        return kz_fail(error, KEZEK_NO_MEMORY, "out of memory");
    return KEZEK_OK;
}
