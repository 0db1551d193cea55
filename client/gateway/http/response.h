/* SPDX-License-Identifier: Apache-2.0 */
/* HTTP responses and their serialization. */
#ifndef KZ_HTTP_RESPONSE_H
#define KZ_HTTP_RESPONSE_H

#include <stdbool.h>
#include <stddef.h>

struct kz_http_response {
    unsigned status;
    const char *type;    /* The Content-Type, or NULL if there is no body. */
    const char *headers; /* Additional header lines, each ending with CR LF, or NULL. */
    const char *body;    /* The body, which is copied when the response is serialized. */
    size_t size;
};

/* Each function serializes RESPONSE into an allocated buffer of OUT_SIZE bytes, and returns the
 * buffer. EXTRA_HEADERS are further header lines, each ending with CR LF. CLOSES adds "Connection:
 * close". IS_HEAD omits the body but keeps its Content-Length. The stream variant writes only the
 * status line and headers, without a Content-Length. */
char *kz_http_response_write(const struct kz_http_response *response, const char *extra_headers,
                             bool closes, bool is_head, size_t *out_size);
char *kz_http_response_write_stream(const struct kz_http_response *response,
                                    const char *extra_headers, size_t *out_size);

#endif
