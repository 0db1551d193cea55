/* SPDX-License-Identifier: Apache-2.0 */
/* Matches a request's origin against the allowed origins, and writes the CORS headers. */
#include "client/services/gateway/http/cors.h"

#include <stdio.h>
#include <string.h>

/* Finds the next origin in the list at *NEXT, and advances *NEXT past it. Returns the origin's
 * length, or 0 at the end of the list. */
static size_t read_site(const char **next, const char **out_site)
{
    *next += strspn(*next, ", ");
    *out_site = *next;
    *next += strcspn(*next, ", ");
    return (size_t)(*next - *out_site);
}

const char *kz_cors_validate(const char *list)
{
    const char *site = NULL;

    if (strcmp(list, "*") == 0) return NULL;
    for (size_t size = read_site(&list, &site); size > 0; size = read_site(&list, &site)) {
        const char *host = strstr(site, "://");
        bool is_web = strncmp(site, "https://", 8) == 0 || strncmp(site, "http://", 7) == 0;
        if (!is_web || host + 3 >= site + size ||
            memchr(host + 3, '/', size - (size_t)(host + 3 - site)) != NULL)
            return "comma-separated origins such as https://portal.example, without a path or a "
                   "trailing slash, or *";
    }
    return NULL;
}

static bool is_allowed(const char *list, const char *origin)
{
    const char *site = NULL;

    if (strcmp(list, "*") == 0) return true;
    for (size_t size = read_site(&list, &site); size > 0; size = read_site(&list, &site))
        if (strlen(origin) == size && strncasecmp(site, origin, size) == 0) return true;
    return false;
}

void kz_cors_write(const char *list, const struct kz_http_request *request,
                   char out[static KZ_CORS_HEADERS_SIZE])
{
    const char *origin = kz_http_request_header(request, "Origin");
    bool is_preflight = request->method == KZ_HTTP_OPTIONS;

    out[0] = '\0';
    if (list[0] == '\0') return;
    if (origin == NULL || strlen(origin) > 255 || !is_allowed(list, origin)) {
        (void)snprintf(out, KZ_CORS_HEADERS_SIZE, "Vary: Origin\r\n");
        return;
    }
    (void)snprintf(out, KZ_CORS_HEADERS_SIZE,
                   "Vary: Origin\r\nAccess-Control-Allow-Origin: %s\r\n%s",
                   list[0] == '*' ? "*" : origin,
                   is_preflight ? "Access-Control-Allow-Methods: GET, POST\r\n"
                                  "Access-Control-Allow-Headers: Authorization, Content-Type, "
                                  "Idempotency-Key, Kezek-Index, Kezek-Partner, Last-Event-ID\r\n"
                                  "Access-Control-Max-Age: 7200\r\n"
                                : "Access-Control-Expose-Headers: Date, ETag, Kezek-As-Of, "
                                  "Kezek-Index, Retry-After\r\n");
}
