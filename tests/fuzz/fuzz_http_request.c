/* SPDX-License-Identifier: Apache-2.0 */
/* Requests of browsers and of whoever pretends to be one. A request means the same in one piece and
 * byte by byte, and a complete one has all that its readers rely on. */
#include "client/services/gateway/http/request.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(const struct kz_http_request *request)
{
    char value[16];

    KZ_ASSERT(request->path[0] == '/' && request->query != NULL);
    KZ_ASSERT(request->body_size == request->body_size_expected);
    KZ_ASSERT(request->body == NULL || request->body[request->body_size] == '\0');
    for (unsigned i = 0; i < request->header_count; i++)
        KZ_ASSERT(strchr(request->headers[i].value, '\n') == NULL);
    (void)kz_http_request_field(request, "first", value, sizeof value);
    if (kz_http_query_text(request->query, "text", value, sizeof value))
        KZ_ASSERT(kz_utf8_is_printable(value, strlen(value)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct kz_http_request whole = {.head_size = 0};
    struct kz_http_request pieces = {.head_size = 0};
    const char *text = (const char *)data;
    size_t used = 0;
    size_t used_pieces = 0;
    unsigned status_pieces = 0;

    unsigned status = kz_http_request_feed(&whole, text, size, &used);
    for (size_t i = 0; i < size && status_pieces == 0; i++) {
        size_t one = 0;
        status_pieces = kz_http_request_feed(&pieces, text + i, 1, &one);
        used_pieces += one;
    }
    KZ_ASSERT(status == status_pieces);
    if (status == 200) {
        check(&whole);
        KZ_ASSERT(used == used_pieces && strcmp(whole.path, pieces.path) == 0);
    }
    kz_http_request_finish(&whole);
    kz_http_request_finish(&pieces);
    return 0;
}
