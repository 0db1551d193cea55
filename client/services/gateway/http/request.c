/* SPDX-License-Identifier: Apache-2.0 */
/* Parses HTTP requests with llhttp. The request line and headers (the "head") are buffered
 * completely before they are parsed. */
#include "client/services/gateway/http/request.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define TLS_HANDSHAKE 22 /* The first byte that a TLS client sends. */

static_assert(KZ_HTTP_HEAD_SIZE_MAX <= KZ_HTTP_QUERY_SIZE, "each query parameter must be readable");

/* ---- The request line and headers ---- */

/* The lengths of the strings that llhttp found in the head. The strings are NUL-terminated only
 * after the whole head has been parsed. */
struct spans {
    struct kz_http_request *request;
    size_t path_size;
    size_t name_sizes[KZ_HTTP_HEADERS_MAX];
    size_t value_sizes[KZ_HTTP_HEADERS_MAX];
};

static int on_url(llhttp_t *parser, const char *at, size_t size)
{
    struct spans *spans = parser->data;
    struct kz_http_request *request = spans->request;

    if (request->path != NULL) return HPE_USER;
    request->path = request->head + (at - request->head);
    spans->path_size = size;
    return 0;
}

static int on_header_field(llhttp_t *parser, const char *at, size_t size)
{
    struct spans *spans = parser->data;
    struct kz_http_request *request = spans->request;
    unsigned i = request->header_count;

    if (i == KZ_HTTP_HEADERS_MAX) return HPE_USER;
    request->headers[i].name = request->head + (at - request->head);
    request->headers[i].value = NULL;
    spans->name_sizes[i] = size;
    request->header_count++;
    return 0;
}

/* Records a header's value. Values that continue on a second line (obsolete line folding) are
 * refused. llhttp reports them in two parts, so a second part is an error. */
static int on_header_value(llhttp_t *parser, const char *at, size_t size)
{
    struct spans *spans = parser->data;
    struct kz_http_request *request = spans->request;
    unsigned i = request->header_count - 1;

    if (request->header_count == 0 || request->headers[i].value != NULL) return HPE_USER;
    request->headers[i].value = request->head + (at - request->head);
    spans->value_sizes[i] = size;
    return 0;
}

static int on_headers_complete(llhttp_t *parser)
{
    (void)parser;
    return HPE_PAUSED; /* Stop here, because the body is read separately. */
}

static const llhttp_settings_t head_settings = {
    .on_url = on_url,
    .on_header_field = on_header_field,
    .on_header_value = on_header_value,
    .on_headers_complete = on_headers_complete,
};

/* Returns true if every line of the head ends with CR LF, and the head contains no NUL byte. */
static bool has_valid_lines(const struct kz_http_request *request)
{
    for (size_t i = 0; i < request->head_size; i++) {
        char byte = request->head[i];
        if (byte == '\0') return false;
        if (byte == '\n' && (i == 0 || request->head[i - 1] != '\r')) return false;
        if (byte == '\r' && request->head[i + 1] != '\n') return false;
    }
    return true;
}

static void terminate_strings(struct spans *spans)
{
    static char empty[1];
    struct kz_http_request *request = spans->request;

    request->path[spans->path_size] = '\0';
    for (unsigned i = 0; i < request->header_count; i++) {
        struct kz_http_header *header = &request->headers[i];
        header->name[spans->name_sizes[i]] = '\0';
        if (header->value == NULL) header->value = empty;
        if (header->value != empty) header->value[spans->value_sizes[i]] = '\0';
    }
    char *query = strchr(request->path, '?');
    request->query = query == NULL ? empty : query + 1;
    if (query != NULL) *query = '\0';
}

static unsigned count_headers(const struct kz_http_request *request, const char *name)
{
    unsigned count = 0;
    for (unsigned i = 0; i < request->header_count; i++)
        count += strcasecmp(request->headers[i].name, name) == 0;
    return count;
}

/* Returns true if there is exactly one Host header. An HTTP/1.0 request may also have none, which
 * is common in the health checks that proxies send. */
static bool has_valid_host(const struct kz_http_request *request, const llhttp_t *parser)
{
    unsigned count = count_headers(request, "Host");
    return count == 1 || (count == 0 && parser->http_minor == 0);
}

/* Returns true if the body uses chunked encoding, and no other header also determines its
 * length. */
static bool uses_chunked_encoding(const struct kz_http_request *request)
{
    const char *coding = kz_http_request_header(request, "Transfer-Encoding");
    return count_headers(request, "Transfer-Encoding") == 1 && strcasecmp(coding, "chunked") == 0 &&
           count_headers(request, "Content-Length") == 0 && request->parser.http_minor == 1;
}

/* Determines the body's length from the headers. Returns 0, or the HTTP status with which to refuse
 * the request. */
static unsigned read_length(struct kz_http_request *request)
{
    const char *text = kz_http_request_header(request, "Content-Length");
    size_t size = 0;

    request->is_chunked = uses_chunked_encoding(request);
    if (request->is_chunked) return 0;
    if (count_headers(request, "Transfer-Encoding") > 0) return 411;
    if (text == NULL) return request->method == KZ_HTTP_POST ? 411 : 0;
    if (count_headers(request, "Content-Length") > 1 || *text == '\0') return 400;
    for (; *text != '\0'; text++) {
        if (*text < '0' || *text > '9') return 400;
        if (size > KZ_HTTP_BODY_SIZE_MAX) return 413;
        size = size * 10 + (size_t)(*text - '0');
    }
    if (size > KZ_HTTP_BODY_SIZE_MAX) return 413;
    request->body_size_expected = size;
    return 0;
}

static enum kz_http_method method_of(const llhttp_t *parser)
{
    switch (parser->method) {
    case HTTP_GET: return KZ_HTTP_GET;
    case HTTP_HEAD: return KZ_HTTP_HEAD;
    case HTTP_POST: return KZ_HTTP_POST;
    case HTTP_OPTIONS: return KZ_HTTP_OPTIONS;
    default: return KZ_HTTP_OTHER;
    }
}

/* Parses the complete head. Returns 0, or the HTTP status with which to refuse the request. */
static unsigned read_head(struct kz_http_request *request)
{
    struct spans spans = {.request = request};
    llhttp_t *parser = &request->parser;

    if (!has_valid_lines(request)) return 400;
    llhttp_init(parser, HTTP_REQUEST, &head_settings);
    parser->data = &spans;
    llhttp_errno_t result = llhttp_execute(parser, request->head, request->head_size);
    parser->data = NULL;
    if (result != HPE_PAUSED) return 400;
    if (parser->http_major != 1 || parser->http_minor > 1) return 505;
    if (request->path == NULL || request->path[0] != '/') return 400;
    request->method = method_of(parser);
    request->keeps_alive = llhttp_should_keep_alive(parser) != 0;
    terminate_strings(&spans);
    if (!has_valid_host(request, parser)) return 400;
    const char *expected = kz_http_request_header(request, "Expect");
    request->expects_continue =
        parser->http_minor == 1 && expected != NULL && strcasecmp(expected, "100-continue") == 0;
    return read_length(request);
}

/* Appends bytes to the head, up to the empty line that ends it. Returns the number of bytes
 * copied. */
static size_t copy_head(struct kz_http_request *request, const char *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (request->head_size == KZ_HTTP_HEAD_SIZE_MAX) return i;
        request->head[request->head_size++] = bytes[i];
        if (bytes[i] != '\n' || request->head_size < 4) continue;
        const char *end = request->head + request->head_size;
        if (end[-2] == '\n' || memcmp(end - 4, "\r\n\r\n", 4) == 0) {
            request->has_head = true;
            return i + 1;
        }
    }
    return size;
}

/* ---- Chunked bodies ---- */

static int on_body(llhttp_t *parser, const char *at, size_t size)
{
    struct kz_http_request *request = parser->data;

    if (request->body_size + size > KZ_HTTP_BODY_SIZE_MAX) return HPE_USER;
    memcpy(request->body + request->body_size, at, size);
    request->body_size += size;
    return 0;
}

static int on_trailer(llhttp_t *parser, const char *at, size_t size)
{
    (void)parser;
    (void)at;
    (void)size;
    return HPE_INVALID_HEADER_TOKEN;
}

static int on_end(llhttp_t *parser)
{
    (void)parser;
    return HPE_PAUSED;
}

static unsigned feed_chunks(struct kz_http_request *request, const char *bytes, size_t size,
                            size_t *out_used)
{
    static const llhttp_settings_t settings = {
        .on_body = on_body, .on_header_field = on_trailer, .on_message_complete = on_end};
    llhttp_t *parser = &request->parser;

    if (request->body == NULL) { /* This is the first call after the head. */
        request->body = malloc(KZ_HTTP_BODY_SIZE_MAX + 1);
        if (request->body == NULL) return 413;
        parser->data = request;
        parser->settings = (void *)(uintptr_t)&settings;
        llhttp_resume(parser);
    }
    llhttp_errno_t ended = llhttp_execute(parser, bytes, size);
    bool is_complete = ended == HPE_PAUSED;
    *out_used += is_complete ? (size_t)(llhttp_get_error_pos(parser) - bytes) : size;
    if (ended == HPE_OK) return 0;
    if (!is_complete) return ended == HPE_USER ? 413 : 400;
    /* A request that waits for the cluster must not keep the largest possible buffer. */
    char *fitted = realloc(request->body, request->body_size + 1);
    if (fitted != NULL) request->body = fitted;
    request->body[request->body_size] = '\0';
    request->body_size_expected = request->body_size;
    return 200;
}

/* ---- The whole request ---- */

void kz_http_request_finish(struct kz_http_request *request)
{
    free(request->body);
    request->body = NULL;
}

static unsigned feed_body(struct kz_http_request *request, const char *bytes, size_t size,
                          size_t *out_used)
{
    size_t missing = request->body_size_expected - request->body_size;
    size_t taken = size < missing ? size : missing;

    *out_used += taken;
    if (request->body_size_expected == 0) return 200;
    if (request->body == NULL) {
        request->body = malloc(request->body_size_expected + 1);
        if (request->body == NULL) return 413;
    }
    memcpy(request->body + request->body_size, bytes, taken);
    request->body_size += taken;
    if (taken < missing) return 0;
    request->body[request->body_size] = '\0';
    return 200;
}

unsigned kz_http_request_feed(struct kz_http_request *request, const char *bytes, size_t size,
                              size_t *out_used)
{
    *out_used = 0;
    /* Refuse a TLS handshake immediately, so that the client learns that it has the wrong port. */
    if (request->head_size == 0 && size > 0 && bytes[0] == TLS_HANDSHAKE) return 400;
    if (!request->has_head) {
        *out_used = copy_head(request, bytes, size);
        if (!request->has_head) return request->head_size == KZ_HTTP_HEAD_SIZE_MAX ? 431 : 0;
        request->head[request->head_size] = '\0';
        unsigned refused = read_head(request);
        if (refused != 0) return refused;
    }
    bytes += *out_used;
    size -= *out_used;
    return request->is_chunked ? feed_chunks(request, bytes, size, out_used)
                               : feed_body(request, bytes, size, out_used);
}

const char *kz_http_request_header(const struct kz_http_request *request, const char *name)
{
    for (unsigned i = 0; i < request->header_count; i++)
        if (strcasecmp(request->headers[i].name, name) == 0) return request->headers[i].value;
    return NULL;
}

bool kz_http_request_field(const struct kz_http_request *request, const char *name, char *out,
                           size_t capacity)
{
    return kz_http_query_field(request->query, name, out, capacity);
}

bool kz_http_request_accepts_csv(const struct kz_http_request *request)
{
    const char *accepted = kz_http_request_header(request, "Accept");
    return accepted != NULL && strncasecmp(accepted, "text/csv", 8) == 0;
}
