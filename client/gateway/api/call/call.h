/* SPDX-License-Identifier: Apache-2.0 */
/* An API call in progress (struct kz_call), and the functions that send its response. A call holds
 * an HTTP request, its parsed parameters and the client's identity.
 *
 * Invariants:
 * 1. Each call gets exactly one response, from one of the kz_reply functions. That function frees
 *    the call.
 * 2. Every operation that a call waits for finishes or times out, so no call waits forever.
 */
#ifndef KZ_API_CALL_H
#define KZ_API_CALL_H

#include "client/gateway/api/gateway.h"

#define KZ_CALL_PARAMETERS_MAX 3

struct kz_cached;

/* The identity that the client of a request has proved. It is all zeros for an anonymous client. */
struct kz_api_principal {
    /* True if the client presented the secret code of the application that the URL path names. */
    bool is_family;
    /* True if a valid signature authenticates the request, either in an "Authorization: Staff"
     * header or on a command in the body. Any key can sign, so its role must be checked
     * separately. */
    bool is_staff;
    /* True if a registered partner sent the request, possibly on behalf of a family. */
    bool is_partner;
    char code[KEZEK_CODE_SIZE];
    uint8_t key_hash[KZ_HASH_SIZE];
    uint8_t partner[KZ_HASH_SIZE]; /* The hash of the partner's public key. */
};

struct kz_call {
    struct kz_gateway *gateway;
    struct kz_exchange *exchange;
    const struct kz_http_request *request;
    enum kz_language language;
    /* True if the client requested `language`, and false if it is the default. */
    bool has_explicit_language;
    /* The parameters in the URL path. If the i-th parameter is numeric, it is `numbers[i]`.
     * Otherwise it is `texts[i]`. */
    uint64_t numbers[KZ_CALL_PARAMETERS_MAX];
    const char *texts[KZ_CALL_PARAMETERS_MAX];
    struct kz_api_principal principal;
    json_t *body; /* The parsed request body, or NULL if there is none. */
    void (*run)(struct kz_call *call);
};

/* Returns the inputs for building CALL's response: the mirror's current state machine, the
 * cluster's time, the language and the contact details. */
struct kz_view kz_call_view(const struct kz_call *call);

/* Returns true if the gateway can respond from its mirror. This requires that the mirror has been
 * up to date at least once since the start, and has not diverged from the cluster's ledger. */
bool kz_call_is_mirror_ready(const struct kz_call *call);

/* ---- Responses ---- */

/* Responds with STATUS and JSON, and takes ownership of JSON. If JSON is NULL, the response is the
 * error `not_found`. */
void kz_reply(struct kz_call *call, unsigned status, json_t *json);

/* Responds with status 200 and the public data JSON, and takes ownership of JSON. The body is
 * cached, so that identical requests can reuse it for a second. If JSON is NULL, the response is
 * the error `not_found`. */
void kz_reply_public(struct kz_call *call, json_t *json);
/* Does the same for TEXT, which is serialized JSON. Frees TEXT. */
void kz_reply_public_text(struct kz_call *call, char *text);

/* Responds with TEXT, which is serialized JSON and is copied. If IS_PUBLIC, the headers allow
 * clients and proxies to cache the response. */
void kz_reply_text(struct kz_call *call, char *text, size_t size, bool is_public);

/* Responds with the body in CACHED, or with 304 if the client already has that version. */
void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached);

void kz_reply_bytes(struct kz_call *call, const struct kz_http_response *answer);

/* Responds with TEXT as a file download named NAME, with the content type TYPE. Frees TEXT. */
void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size);

/* The contents of an error response (application/problem+json). Only `code` is required; the other
 * fields may be zero. */
struct kz_problem {
    /* The error code, such as "no_place" from the queue rules, or one from openapi.json. */
    const char *code;
    /* The key of the error's title in the translation catalogue, or NULL to use `code` as the
     * key. */
    const char *title_key;
    /* A more precise cause, or NULL. It is a key of the catalogue's group `refusal`, and its
     * message is the title. */
    const char *reason;
    const char *title;  /* A finished title in the client's language, or NULL. */
    unsigned status;    /* The HTTP status, or 0 to derive it from the error code. */
    const char *allow;  /* The value of the Allow header, or NULL to omit that header. */
    const char *detail; /* An explanation in English, for developers. */
    uint32_t retry_ms;
    /* The request id with which the client can look up the outcome of its write. */
    const uint8_t *request;
    /* A time that the error's title mentions, in milliseconds since 1970, or 0 if there is none. It
     * replaces the placeholders {date} and {hour} in the title. */
    int64_t at;
    uint32_t territory; /* The territory in whose local time `at` is shown. */
    /* If the request was refused because the client's copy of a resource was outdated, this is the
     * current version of that resource. It is NULL for other errors. The response takes
     * ownership. */
    json_t *current_version;
};

/* Each of these functions sends an error response. DETAIL may be NULL. */
void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem);
void kz_reply_error(struct kz_call *call, const char *code, const char *detail);

#endif
