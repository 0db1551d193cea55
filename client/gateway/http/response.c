/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/http/response.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define HEAD_SIZE_MAX 4096

/* Nothing but this server's own files runs in its pages, and no other page frames them. */
#define SAFE_HEADERS                                                                             \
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

/* Writes the first line and what every answer has. Returns: its size. */
static size_t write_head(char *out, const struct kz_http_answer *answer, const char *more)
{
    char date[40];
    struct tm parts;
    time_t now = time(NULL);
    const char *headers = answer->headers == NULL ? "" : answer->headers;

    gmtime_r(&now, &parts);
    strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S GMT", &parts);
    int size = snprintf(out, HEAD_SIZE_MAX, "HTTP/1.1 %u %s\r\nDate: %s\r\n" SAFE_HEADERS "%s%s",
                        answer->status, status_text(answer->status), date, more, headers);
    if (answer->type != NULL) {
        size += snprintf(out + size, HEAD_SIZE_MAX - (size_t)size, "Content-Type: %s\r\n",
                         answer->type);
    }
    KZ_ASSERT(size > 0 && size < HEAD_SIZE_MAX - 100);
    return (size_t)size;
}

char *kz_http_response_write(const struct kz_http_answer *answer, const char *more, bool closes,
                             bool is_head, size_t *out_size)
{
    char *bytes = kz_allocator_system.allocate(NULL, HEAD_SIZE_MAX + answer->size);
    size_t size = write_head(bytes, answer, more);
    const char *connection = closes ? "Connection: close\r\n" : "";

    if (answer->status == 304 || answer->status == 204) {
        size += (size_t)sprintf(bytes + size, "%s\r\n", connection);
    } else {
        size += (size_t)sprintf(bytes + size, "Content-Length: %zu\r\n%s\r\n", answer->size,
                                connection);
    }
    if (answer->size > 0 && !is_head) {
        memcpy(bytes + size, answer->body, answer->size);
        size += answer->size;
    }
    *out_size = size;
    return bytes;
}

char *kz_http_response_write_stream(const struct kz_http_answer *answer, const char *more,
                                    size_t *out_size)
{
    char *bytes = kz_allocator_system.allocate(NULL, HEAD_SIZE_MAX);
    size_t size = write_head(bytes, answer, more);

    size += (size_t)sprintf(bytes + size, "Connection: close\r\n\r\n");
    *out_size = size;
    return bytes;
}
