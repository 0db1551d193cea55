/* SPDX-License-Identifier: Apache-2.0 */
/* HTTP responses and their serialization. */
#ifndef KZ_HTTP_RESPONSE_H
#define KZ_HTTP_RESPONSE_H

#include <stddef.h>

struct kz_http_response {
    unsigned status;
    const char *type;    /* The Content-Type, or NULL if there is no body. */
    const char *headers; /* Additional header lines, each ending with CR LF, or NULL. */
    const char *body;    /* The body, which is copied when the response is serialized. */
    size_t size;
};

/* Both functions serialize RESPONSE into an allocated buffer. They return the buffer, and write its
 * size to OUT_SIZE. EXTRA_HEADERS are further header lines, each ending with CR LF.
 *
 * kz_http_response_write() writes a complete response. CLOSES selects the header "Connection",
 * which an HTTP/1.0 client also needs for keep-alive. If IS_HEAD is true (for a HEAD request), it
 * omits the body but keeps the Content-Length.
 *
 * kz_http_response_write_stream() writes only the status line and the headers, without a
 * Content-Length.
 */
char *kz_http_response_write(const struct kz_http_response *response, const char *extra_headers,
                             bool closes, bool is_head, size_t *out_size);
char *kz_http_response_write_stream(const struct kz_http_response *response,
                                    const char *extra_headers, size_t *out_size);

#endif
