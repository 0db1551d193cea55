/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a line of the input into an HTTP request with valid codes, tokens and signed records. */
#include "client/common/json/json_lines.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/base64.h"
#include "statemachine/base/hex.h"
#include "tests/fuzz/router/harness.h"

#include <inttypes.h>

static const char letters[] = KEY_LETTERS;
static struct kz_key *keys[sizeof letters - 1];

/* Each private key is its letter, repeated, so that a finding can be reproduced. */
void credentials_prepare(void)
{
    for (size_t i = 0; i < COUNT(keys); i++) {
        uint8_t pkcs8[16 + KZ_KEY_SIZE];
        char base64[KZ_BASE64_SIZE(sizeof pkcs8) + 1] = "";
        char pem[200];
        struct kz_error error;

        KZ_ASSERT(kz_hex_read("302e020100300506032b657004220420", pkcs8, 16));
        memset(pkcs8 + 16, letters[i], KZ_KEY_SIZE);
        (void)kz_base64_write(pkcs8, sizeof pkcs8, base64);
        (void)snprintf(pem, sizeof pem,
                       "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n", base64);
        process_write_file("key", pem);
        KZ_ASSERT(kz_key_read(process_path("key"), &keys[i], &error) == KZ_OK);
    }
}

uint32_t credentials_actor(char letter)
{
    const char *found = memchr(letters, letter, COUNT(keys));
    return found == NULL ? 0 : (uint32_t)(found - letters) + 1;
}

const struct kz_key *credentials_key(char letter)
{
    uint32_t actor = credentials_actor(letter);

    KZ_ASSERT(actor > 0);
    return keys[actor - 1];
}

/* A family's code is the number of its application, with a check digit. */
void credentials_code(uint64_t application, char out_code[static KEZEK_CODE_SIZE])
{
    uint8_t hash[KZ_HASH_SIZE];

    (void)snprintf(out_code, KEZEK_CODE_SIZE, "%039" PRIu64 "0", application);
    while (kezek_hash_code(out_code, hash, NULL) != KEZEK_OK)
        out_code[39]++;
}

static json_t *encode_base64(const void *bytes, size_t size, bool is_url)
{
    char *text = kz_alloc_zeroed(KZ_BASE64_SIZE(size) + 1);

    (void)kz_base64_write(bytes, size, text);
    for (char *next = text; is_url && (next = strpbrk(next, "+/=")) != NULL;)
        *next = *next == '+' ? '-' : *next == '/' ? '_' : '\0';
    json_t *string = json_string(text);
    free(text);
    return string;
}

/* Releases JSON, and returns it as a part of a JWS. */
static json_t *encode_part(json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);
    json_t *part = text == NULL ? json_string("") : encode_base64(text, strlen(text), true);

    free(text);
    json_decref(json);
    return part;
}

static void write_token(FILE *out, const char *prefix, char caller, const char *start,
                        const char *body)
{
    const struct kz_key *key = credentials_key(caller);
    uint8_t hash[KZ_HASH_SIZE];
    uint8_t bytes[KZ_SIGNATURE_SIZE];

    kz_sha256(body, strlen(body), hash);
    json_t *header =
        encode_part(json_pack("{ss s{ss so}}", "alg", "EdDSA", "jwk", "crv", "Ed25519", "x",
                              encode_base64(kz_key_public(key), KZ_KEY_SIZE, true)));
    json_t *claims = json_pack("{ss ss sI}", "method", start[0] == 'P' ? "POST" : "GET", "path",
                               start + strcspn(start, "/"), "iat", (json_int_t)time(NULL));
    if (body[0] != '\0')
        (void)json_object_set_new(claims, "body_sha256", encode_base64(hash, sizeof hash, true));
    json_t *payload = encode_part(claims);
    json_t *text = json_sprintf("%s.%s", json_string_value(header), json_string_value(payload));
    KZ_ASSERT(kz_key_sign(key, json_string_value(text), json_string_length(text), bytes));
    json_t *signature = encode_base64(bytes, sizeof bytes, true);
    (void)fprintf(out, "%s %s.%s\r\n", prefix, json_string_value(text),
                  json_string_value(signature));
    json_decref(header);
    json_decref(payload);
    json_decref(text);
    json_decref(signature);
}

/* If the member `record` of JSON is a command, replaces it with the signed record and returns true.
 * REQUEST is the default request id, and receives the one that was used. */
static bool sign_record(json_t *json, char caller, uint8_t request[static KZ_ID_SIZE])
{
    static struct kz_line line;
    const size_t prefix_size = strlen(KZ_SIGNED_LINE) + KZ_ID_SIZE;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    uint8_t spki[KZ_KEY_SPKI_SIZE];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    char *command = json_dumps(json_object_get(json, "record"), JSON_COMPACT);
    bool is_parsed = command != NULL &&
                     kz_line_parse(command, strlen(command), KZ_LINE_COMMAND, &line, NULL) == KZ_OK;

    free(command);
    if (!is_parsed) return false;
    if (line.entry.actor == 0) line.entry.actor = credentials_actor(caller);
    if (!kz_has_request(line.entry.request)) memcpy(line.entry.request, request, KZ_ID_SIZE);
    memcpy(request, line.entry.request, KZ_ID_SIZE);
    size_t size = kz_record_encode(&line.entry, record, sizeof record);
    int64_t signed_at = line.entry.time != 0 ? line.entry.time : (int64_t)time(NULL) * 1000;
    size = kz_record_signed_text(record, size, CLUSTER_ID, signed_at, text);
    KZ_ASSERT(kz_key_sign(credentials_key(caller), text, size, signature));
    kz_key_spki(kz_key_public(credentials_key(caller)), spki);
    (void)json_object_set_new(json, "record",
                              encode_base64(text + prefix_size, size - prefix_size, false));
    (void)json_object_set_new(json, "key", encode_base64(spki, sizeof spki, false));
    (void)json_object_set_new(json, "signature", encode_base64(signature, sizeof signature, false));
    return true;
}

/* If BODY is a batch, returns it with its records signed, and otherwise NULL. */
static char *sign_batch(const char *body, char caller, uint8_t request[static KZ_ID_SIZE])
{
    json_t *json = json_loads(body, 0, NULL);
    const json_t *items = json_object_get(json, "requests");
    char id[2 * KZ_ID_SIZE + 1];

    for (size_t i = 0; i < json_array_size(items); i++) {
        json_t *item = json_array_get(items, i);
        request[KZ_ID_SIZE - 1]++;
        if (sign_record(json_object_get(item, "body"), caller, request))
            (void)json_object_set_new(item, "request",
                                      json_string(kz_hex_write(request, KZ_ID_SIZE, id)));
    }
    char *text = items == NULL ? NULL : json_dumps(json, JSON_COMPACT);
    json_decref(json);
    return text;
}

/* Returns BODY with its records signed, or NULL if it has none. IDS holds two request ids. */
static char *sign_body(const char *body, char caller, uint8_t ids[static 2 * KZ_ID_SIZE])
{
    json_t *json = json_loads(body, 0, NULL);

    (void)sign_record(json_object_get(json, "stop"), caller, ids + KZ_ID_SIZE);
    char *text = sign_record(json, caller, ids) ? json_dumps(json, JSON_COMPACT) : NULL;
    json_decref(json);
    return text;
}

static void write_code(FILE *out, const char *start)
{
    const char *found = strstr(start, "applications/");
    char code[KEZEK_CODE_SIZE];

    credentials_code(found == NULL ? 0 : strtoull(found + strlen("applications/"), NULL, 10), code);
    (void)fprintf(out, "Authorization: Receipt %s\r\n", code);
}

char *credentials_write_request(char caller, char *text)
{
    uint8_t ids[KZ_HASH_SIZE];
    char id[2 * KZ_ID_SIZE + 1];
    char *request = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&request, &size);
    bool has_key = credentials_actor(caller) != 0;

    kz_sha256(text, strlen(text), ids);
    const char *start = strsep(&text, "|");
    const char *body = text == NULL ? "" : strsep(&text, "|");
    char *signed_body = has_key ? sign_body(body, caller, ids) : NULL;
    if (signed_body != NULL) body = signed_body;
    char *batch = has_key ? sign_batch(body, caller, ids) : NULL;
    if (batch != NULL) body = batch;

    (void)fprintf(out, "%s HTTP/1.1\r\nHost: kezek.invalid\r\n", start);
    while (text != NULL)
        (void)fprintf(out, "%s\r\n", strsep(&text, "|"));
    if (caller == 'f' || caller == 'F') write_code(out, start);
    if (caller == 'P' || caller == 'F') write_token(out, "Kezek-Partner:", 'p', start, body);
    if (caller == 'X') write_token(out, "Kezek-Partner:", 'x', start, body);
    if (has_key && signed_body == NULL)
        write_token(out, "Authorization: Staff", caller, start, body);
    (void)fprintf(out, "Idempotency-Key: %s\r\nContent-Length: %zu\r\n\r\n%s",
                  kz_hex_write(ids, KZ_ID_SIZE, id), strlen(body), body);
    KZ_ASSERT(fclose(out) == 0);
    free(signed_body);
    free(batch);
    return request;
}
