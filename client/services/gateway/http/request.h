/* SPDX-License-Identifier: Apache-2.0 */
/* An incremental parser for one HTTP request. It performs no I/O. The "head" of a request is its
 * request line and headers.
 *
 * The parser is stricter than HTTP/1.1, so that a reverse proxy cannot interpret the same bytes as
 * a different request:
 * 1. Lines must end with CR LF, and headers cannot be folded.
 * 2. There must be exactly one Host header, which is optional in HTTP/1.0. A body has either one
 *    Content-Length, or chunked encoding without other encodings and without trailers.
 * 3. The request target must be a path with an optional query.
 */
#ifndef KZ_HTTP_REQUEST_H
#define KZ_HTTP_REQUEST_H

#include "client/services/gateway/http/limits.h"
#include "client/services/shared/requests/http_query.h"

#include <llhttp.h>
#include <stddef.h>

/* A request header. Both strings are NUL-terminated and point into the request's `head`. */
struct kz_http_header {
    char *name;
    char *value;
};

/* A request and the state of its parser. Initialize it with zeros. Once the request is complete,
 * the path, the query and the headers are NUL-terminated strings that point into `head`. */
struct kz_http_request {
    enum kz_http_method method;
    char *path;
    char *query; /* The text after the question mark, or "" if there is none. */
    unsigned header_count;
    struct kz_http_header headers[KZ_HTTP_HEADERS_MAX];
    bool keeps_alive; /* True if the client may send another request on this connection. */
    /* True if the client waits for "100 Continue" before it sends the body. */
    bool expects_continue;
    char *body;       /* The body, allocated and NUL-terminated, or NULL if there is none. */
    size_t body_size; /* The number of body bytes received so far. */
    size_t body_size_expected;
    llhttp_t parser;
    bool is_chunked;  /* True if the body is chunked, so that its size is known only at its end. */
    size_t head_size; /* The number of bytes in `head` so far. */
    bool has_head;    /* True once the request line and all headers have been received. */
    char head[KZ_HTTP_HEAD_SIZE_MAX + 1];
};

void kz_http_request_finish(struct kz_http_request *request); /* Frees the body of REQUEST. */

/* Parses the next SIZE bytes, and sets OUT_USED to the number of them that belong to this request.
 * Returns 0 if more bytes are needed, or 200 if the request is complete. Any other result is the
 * HTTP status with which to refuse the request (400, 411, 413, 431 or 505), and the connection must
 * then be closed. Do not call this function again after a nonzero result. */
unsigned kz_http_request_feed(struct kz_http_request *request, const char *bytes, size_t size,
                              size_t *out_used);

/* Returns the value of the first header called NAME, ignoring case, or NULL if there is none. */
const char *kz_http_request_header(const struct kz_http_request *request, const char *name);

/* Returns true if the first choice of the header Accept is CSV. */
bool kz_http_request_accepts_csv(const struct kz_http_request *request);

/* Calls kz_http_query_field() with the query of REQUEST. */
bool kz_http_request_field(const struct kz_http_request *request, const char *name, char *out,
                           size_t capacity);

#endif
