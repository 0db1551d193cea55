/* SPDX-License-Identifier: Apache-2.0 */
/* Parses requests to the admin port with llhttp. */
#include "node/shell/admin/admin_request.h"

#include <string.h>

static int on_url(llhttp_t *parser, const char *at, size_t size)
{
    struct kz_admin_request *request = parser->data;
    size_t capacity = KZ_ADMIN_PATH_SIZE_MAX - request->path_size;

    if (size > capacity)
        size = capacity; /* No page has such a long path, so it can be truncated. */
    memcpy(request->path + request->path_size, at, size);
    request->path_size += size;
    return 0;
}

static int on_headers_complete(llhttp_t *parser)
{
    (void)parser;
    return HPE_PAUSED; /* Stop here, because a request body is never read. */
}

static const llhttp_settings_t settings = {.on_url = on_url,
                                           .on_headers_complete = on_headers_complete};

void kz_admin_request_init(struct kz_admin_request *request)
{
    *request = (struct kz_admin_request){.received_size = 0};
    llhttp_init(&request->parser, HTTP_REQUEST, &settings);
    request->parser.data = request;
}

unsigned kz_admin_request_feed(struct kz_admin_request *request, const char *bytes, size_t size)
{
    llhttp_t *parser = &request->parser;
    llhttp_errno_t result = llhttp_execute(parser, bytes, size);

    request->received_size += size;
    if (request->received_size > KZ_ADMIN_HEADER_SIZE_MAX) return 431;
    if (result == HPE_OK) return 0;
    if (result != HPE_PAUSED || parser->http_major != 1 || parser->http_minor > 1) return 400;
    if (parser->method != HTTP_GET) return 405;
    request->path[request->path_size] = '\0';
    request->path[strcspn(request->path, "?#")] = '\0';
    return 200;
}
