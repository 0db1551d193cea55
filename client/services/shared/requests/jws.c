/* SPDX-License-Identifier: Apache-2.0 */
/* Parses a compact JWS and verifies its signature, the request that it names, and its age. */
#include "client/services/shared/requests/jws.h"

#include "client/common/crypto/signature.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"

#include <jansson.h>
#include <string.h>

#define PART_SIZE_MAX 3072 /* The decoded size of a header or a payload. */
#define NUMBER_SIZE   32

/* A supported type of public key. The DER encoding of such a key (SubjectPublicKeyInfo) is a fixed
 * prefix, which is stored here, followed by the key's coordinates. For P-256, the prefix ends with
 * the byte that marks an uncompressed curve point. */
struct key_type {
    const char *algorithm;
    const char *curve;
    size_t der_prefix_size;
    uint8_t der_prefix[27];
    bool has_y;
};

static const struct key_type key_types[] = {
    {"ES256",
     "P-256",
     27, /* The DER bytes are from RFC 5480. */
     {0x30, 0x59, 0x30, 0x13, 0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01, 0x06,
      0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07, 0x03, 0x42, 0x00, 0x04},
     true},
    {"EdDSA",
     "Ed25519",
     12, /* The DER bytes are from RFC 8410. */
     {0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00},
     false},
};

#define SPKI_SIZE_MAX (27 + 2 * NUMBER_SIZE)

static json_t *read_json(const char *text, size_t size)
{
    uint8_t bytes[PART_SIZE_MAX];
    size_t bytes_size = 0;

    if (!kz_base64url_read(text, size, bytes, sizeof bytes, &bytes_size)) return NULL;
    return json_loadb((const char *)bytes, bytes_size, JSON_REJECT_DUPLICATES, NULL);
}

static bool read_number(const json_t *key, const char *name, uint8_t out[static NUMBER_SIZE])
{
    const char *text = json_string_value(json_object_get(key, name));
    size_t size = 0;

    return text != NULL && kz_base64url_read(text, strlen(text), out, NUMBER_SIZE, &size) &&
           size == NUMBER_SIZE;
}

static bool member_equals(const json_t *object, const char *name, const char *word)
{
    const char *text = json_string_value(json_object_get(object, name));
    return text != NULL && strcmp(text, word) == 0;
}

/* Converts the public key in a JWS header to a SubjectPublicKeyInfo. Returns its size, or 0 if the
 * key is malformed or of an unsupported type. */
static size_t read_key(const json_t *header, uint8_t out_spki[static SPKI_SIZE_MAX])
{
    const json_t *key = json_object_get(header, "jwk");

    for (size_t i = 0; i < sizeof key_types / sizeof key_types[0]; i++) {
        const struct key_type *key_type = &key_types[i];
        uint8_t *numbers = out_spki + key_type->der_prefix_size;
        if (!member_equals(header, "alg", key_type->algorithm) ||
            !member_equals(key, "crv", key_type->curve))
            continue;
        memcpy(out_spki, key_type->der_prefix, key_type->der_prefix_size);
        if (!read_number(key, "x", numbers)) return 0;
        if (key_type->has_y && !read_number(key, "y", numbers + NUMBER_SIZE)) return 0;
        return key_type->der_prefix_size + (key_type->has_y ? 2 : 1) * NUMBER_SIZE;
    }
    return 0;
}

/* Returns true if PAYLOAD names the method, path and query of REQUEST. */
static bool matches_request(const json_t *payload, const struct kz_jws_target *request)
{
    const char *path = json_string_value(json_object_get(payload, "path"));
    size_t path_size = strlen(request->path);

    if (!member_equals(payload, "method", request->method == KZ_HTTP_POST ? "POST" : "GET"))
        return false;
    if (path == NULL || strncmp(path, request->path, path_size) != 0) return false;
    if (path[path_size] == '\0') return request->query[0] == '\0';
    return path[path_size] == '?' && strcmp(path + path_size + 1, request->query) == 0;
}

/* Returns false if PAYLOAD has a `body_sha256` that is not the hash of REQUEST's body. */
static bool matches_body(const json_t *payload, const struct kz_jws_target *request)
{
    uint8_t signed_hash[KZ_SHA256_SIZE];
    uint8_t hash[KZ_SHA256_SIZE];

    if (json_object_get(payload, "body_sha256") == NULL) return true;
    kz_sha256(request->body, request->body_size, hash);
    return read_number(payload, "body_sha256", signed_hash) &&
           memcmp(signed_hash, hash, sizeof hash) == 0;
}

/* Verifies a JSON Web Signature (JWS) token, whose HEADER and PAYLOAD are already decoded. TOKEN is
 * the whole token, and SIGNATURE_TEXT points to its last part, the signature. Returns NULL if the
 * token is valid for REQUEST, or else an error message. */
static const char *check_parts(const json_t *header, const json_t *payload, const char *token,
                               const char *signature_text, const struct kz_jws_target *request,
                               int64_t now_s, uint8_t out_key_hash[static 32])
{
    uint8_t spki[SPKI_SIZE_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    size_t size = 0;
    size_t spki_size = read_key(header, spki);
    json_int_t issued_s = json_integer_value(json_object_get(payload, "iat"));

    if (spki_size == 0)
        return "the JWS header must have alg ES256 or EdDSA, and the public key in jwk";
    if (!kz_base64url_read(signature_text, strlen(signature_text), signature, sizeof signature,
                           &size) ||
        size != sizeof signature ||
        !kz_signature_verify(spki, spki_size, token, (size_t)(signature_text - 1 - token),
                             signature))
        return "the JWS signature does not match its contents and key";
    if (!matches_request(payload, request))
        return "the JWS was signed for another request: its method and path, including the query, "
               "must match this request";
    if (request->body_size > 0 && json_object_get(payload, "body_sha256") == NULL)
        return "the JWS lacks the claim body_sha256: a request with a body needs the SHA-256 of "
               "the "
               "body's bytes, in base64url";
    if (!matches_body(payload, request))
        return "the JWS was signed for another body: body_sha256 must be the SHA-256 of the body's "
               "bytes, in base64url";
    if (issued_s <= now_s - KZ_JWS_VALID_S || issued_s >= now_s + KZ_JWS_VALID_S)
        return "iat is not within 5 minutes of this response's Date; correct your clock, or "
               "compute iat from the Date header";
    kz_sha256(spki, spki_size, out_key_hash);
    return NULL;
}

const char *kz_jws_check(const char *token, const struct kz_jws_target *request, int64_t now_s,
                         uint8_t out_key_hash[static 32])
{
    const char *payload_text = strchr(token, '.');
    const char *signature_text = payload_text == NULL ? NULL : strchr(payload_text + 1, '.');

    if (signature_text == NULL) return "a JWS must have three parts: HEADER.PAYLOAD.SIGNATURE";
    json_t *header = read_json(token, (size_t)(payload_text - token));
    json_t *payload = read_json(payload_text + 1, (size_t)(signature_text - payload_text - 1));
    const char *failure =
        check_parts(header, payload, token, signature_text + 1, request, now_s, out_key_hash);
    json_decref(header);
    json_decref(payload);
    return failure;
}

int64_t kz_jws_issued_s(const char *token)
{
    const char *payload_text = token + strcspn(token, ".") + 1;
    json_t *payload = read_json(payload_text, strcspn(payload_text, "."));
    int64_t issued_s = json_integer_value(json_object_get(payload, "iat"));

    json_decref(payload);
    return issued_s;
}
