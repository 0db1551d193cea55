/* SPDX-License-Identifier: Apache-2.0 */
/* One HTTP request, read piece by piece. No I/O.
 *
 * It is stricter than HTTP/1.1, so that no proxy in front can see another request than this one:
 * 1. Lines end with CR and LF, and no header is folded.
 * 2. There is one Host; in HTTP/1.0 perhaps none. A body has one Content-Length, or is sent in
 *    chunks and nothing else, without headers behind it.
 * 3. The target is a path and perhaps a query. */
#ifndef KZ_HTTP_REQUEST_H
#define KZ_HTTP_REQUEST_H

#include "client/gateway/http/limits.h"

#include <llhttp.h>
#include <stdbool.h>
#include <stddef.h>

enum kz_http_method { KZ_HTTP_GET, KZ_HTTP_HEAD, KZ_HTTP_POST, KZ_HTTP_OPTIONS, KZ_HTTP_OTHER };

/* Both with a closing zero, inside the request's head. */
struct kz_http_header {
    char *name;
    char *value;
};

/* It begins as zeros. All texts are inside `head` and end with a zero byte, once the request is
 * complete. */
struct kz_http_request {
    enum kz_http_method method;
    char *path;
    char *query; /* behind the question mark; "" without one */
    unsigned header_count;
    struct kz_http_header headers[KZ_HTTP_HEADERS_MAX];
    bool keeps_alive;  /* the client may send another request afterwards */
    bool expects_word; /* the client sends the body once it was told to (100 Continue) */
    char *body;        /* malloc'ed, with a closing zero; NULL without a body */
    size_t body_size;  /* so far */
    size_t body_size_expected;
    llhttp_t parser;
    bool is_chunked;  /* the body's size is known at its end */
    size_t head_size; /* so far */
    bool has_head;    /* all of it */
    char head[KZ_HTTP_HEAD_SIZE_MAX + 1];
};

void kz_http_request_finish(struct kz_http_request *request); /* frees the body */

/* Takes the next SIZE bytes, and says in OUT_USED how many of them belong to this request.
 * Returns: 0 when more are needed; 200 when the request is complete; else the status that refuses
 * it: 400, 411, 413, 431 or 505. The connection has to be closed then. After anything but 0 it must
 * not be called again. */
unsigned kz_http_request_feed(struct kz_http_request *request, const char *bytes, size_t size,
                              size_t *out_used);

/* Returns: the value of the first header NAME, in any case; NULL without one. */
const char *kz_http_request_header(const struct kz_http_request *request, const char *name);

/* Copies the value of the query's field NAME and a closing zero, without decoding it. Returns:
 * false when there is none, or it needs more than CAPACITY bytes. */
bool kz_http_request_field(const struct kz_http_request *request, const char *name, char *out,
                           size_t capacity);

#endif
