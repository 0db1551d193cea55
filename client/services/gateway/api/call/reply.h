/* SPDX-License-Identifier: Apache-2.0 */
/* The responses to calls. Each function ends its call (see call.h).
 *
 * The route and the caller determine whether a response may be cached. If the caller has lost its
 * right while the call was waiting, it gets a refusal instead of the response.
 */
#ifndef KZ_API_REPLY_H
#define KZ_API_REPLY_H

#include "client/services/gateway/api/call/call.h"

#define KZ_OUTDATED "this gateway's mirror is outdated; retry later"

struct kz_cached;

/* Responds with STATUS and JSON, and takes ownership of JSON. If JSON is NULL, the response is the
 * error `not_found`. */
void kz_reply(struct kz_call *call, unsigned status, json_t *json);

/* Responds with status 200 and a copy of TEXT, which is serialized JSON. On a route with a shared
 * cache, TEXT must be NUL-terminated. */
void kz_reply_text(struct kz_call *call, char *text, size_t size);

/* Redirects to PATH, which must be short and must not contain unchecked input. */
void kz_reply_redirect(struct kz_call *call, const char *path);

/* Responds with the body in CACHED, or with 304 if the client already has that version. */
void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached);

/* Responds with a copy of BYTES, whose content type is TYPE. */
void kz_reply_bytes(struct kz_call *call, unsigned status, const char *type, const void *bytes,
                    size_t size);

/* Responds with TEXT as a file download named NAME, with the content type TYPE. Frees TEXT. */
void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size);

/* Opens a stream of server-sent events. */
void kz_reply_stream(struct kz_call *call, const struct kz_stream_callbacks *callbacks);

/* Sends RESPONSE with its own headers. CALL must have no route, as for a file of the portal. */
void kz_reply_unrouted(struct kz_call *call, const struct kz_http_response *response);

/* Each of these functions sends an error response. DETAIL may be NULL. */
void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem);
void kz_reply_error(struct kz_call *call, const char *code, const char *detail);

/* Responds with 503, because the gateway's own key lacks a right that CALL needs. */
void kz_reply_lost_rights(struct kz_call *call);

#endif
