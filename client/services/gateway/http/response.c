/* SPDX-License-Identifier: Apache-2.0 */
/* Serializes HTTP responses, and adds the security headers that every response carries. */
#include "client/services/gateway/http/response.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define HEAD_SIZE_MAX 4096

/* These headers allow a page to load only this server's own files, and forbid other pages to frame
 * it. */
#define SECURITY_HEADERS                                                                         \
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src " \
    "'self'; connect-src 'self'; worker-src 'self'; manifest-src 'self'; form-action 'self'; "   \
    "base-uri 'none'; frame-ancestors 'none'\r\n"                                                \
    "Referrer-Policy: no-referrer\r\n"                                                           \
    "X-Content-Type-Options: nosniff\r\n"

static const char *status_text(unsigned status)
{
    static const struct {
        unsigned status;
        const char *text;
    } texts[] = {
        {200, "OK"},
        {201, "Created"},
        {202, "Accepted"},
        {204, "No Content"},
        {302, "Found"},
        {304, "Not Modified"},
        {400, "Bad Request"},
        {401, "Unauthorized"},
        {403, "Forbidden"},
        {404, "Not Found"},
        {405, "Method Not Allowed"},
        {409, "Conflict"},
        {411, "Length Required"},
        {412, "Precondition Failed"},
        {413, "Content Too Large"},
        {422, "Unprocessable Content"},
        {429, "Too Many Requests"},
        {431, "Request Header Fields Too Large"},
        {503, "Service Unavailable"},
        {504, "Gateway Timeout"},
        {505, "HTTP Version Not Supported"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (texts[i].status == status) return texts[i].text;
    return "Error";
}

/* Returns the size of a buffer for the status line and all headers of RESPONSE. Its own headers may
 * be as long as a request, because a redirect repeats the request's path and query. */
static size_t head_capacity(const struct kz_http_response *response)
{
    return HEAD_SIZE_MAX + (response->headers == NULL ? 0 : strlen(response->headers));
}

/* Returns the date and the security headers. Only the loop's thread may call this. */
static const char *common_headers(void)
{
    static char text[50 + sizeof SECURITY_HEADERS];
    static time_t written;
    struct tm parts;
    time_t now = time(NULL);

    if (now != written)
        strftime(text, sizeof text, "Date: %a, %d %b %Y %H:%M:%S GMT\r\n" SECURITY_HEADERS,
                 gmtime_r(&now, &parts));
    written = now;
    return text;
}

/* Writes the status line and the headers, except Content-Length and Connection. Returns the number
 * of bytes written. */
static size_t write_head(char *out, const struct kz_http_response *response,
                         const char *extra_headers)
{
    size_t capacity = head_capacity(response);
    const char *headers = response->headers == NULL ? "" : response->headers;
    int size = snprintf(out, capacity, "HTTP/1.1 %u %s\r\n%s%s%s", response->status,
                        status_text(response->status), common_headers(), extra_headers, headers);

    if (response->type != NULL) {
        size +=
            snprintf(out + size, capacity - (size_t)size, "Content-Type: %s\r\n", response->type);
    }
    KZ_ASSERT(size > 0 && (size_t)size < capacity - 100);
    return (size_t)size;
}

char *kz_http_response_write(const struct kz_http_response *response, const char *extra_headers,
                             bool closes, bool is_head, size_t *out_size)
{
    char *bytes = kz_alloc_resize(NULL, head_capacity(response) + response->size);
    size_t size = write_head(bytes, response, extra_headers);
    const char *connection = closes ? "Connection: close\r\n" : "Connection: keep-alive\r\n";

    if (response->status == 304 || response->status == 204) {
        size += (size_t)sprintf(bytes + size, "%s\r\n", connection);
    } else {
        size += (size_t)sprintf(bytes + size, "Content-Length: %zu\r\n%s\r\n", response->size,
                                connection);
    }
    if (response->size > 0 && !is_head) {
        memcpy(bytes + size, response->body, response->size);
        size += response->size;
    }
    *out_size = size;
    return bytes;
}

char *kz_http_response_write_stream(const struct kz_http_response *response,
                                    const char *extra_headers, size_t *out_size)
{
    char *bytes = kz_alloc_resize(NULL, head_capacity(response));
    size_t size = write_head(bytes, response, extra_headers);

    size += (size_t)sprintf(bytes + size, "Connection: close\r\n\r\n");
    *out_size = size;
    return bytes;
}
