/* SPDX-License-Identifier: Apache-2.0 */
/* An answer as the bytes that are sent. */
#ifndef KZ_HTTP_RESPONSE_H
#define KZ_HTTP_RESPONSE_H

#include <stdbool.h>
#include <stddef.h>

struct kz_http_answer {
    unsigned status;
    const char *type;    /* Content-Type; NULL: no body */
    const char *headers; /* more of them, each with CR and LF; NULL: none */
    const char *body;    /* copied */
    size_t size;
};

/* Each returns malloc'ed bytes, OUT_SIZE of them. MORE are headers as those of ANSWER. CLOSES: the
 * connection ends afterwards. IS_HEAD: the body is left out, its size is told. A stream has neither
 * size nor body. */
char *kz_http_response_write(const struct kz_http_answer *answer, const char *more, bool closes,
                             bool is_head, size_t *out_size);
char *kz_http_response_write_stream(const struct kz_http_answer *answer, const char *more,
                                    size_t *out_size);

#endif
