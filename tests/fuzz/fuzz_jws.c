/* SPDX-License-Identifier: Apache-2.0 */
/* What staff's browsers send as Authorization, of whatever form. No fuzzer finds a right one; only
 * the corpus has one, for GET /api/v1/staff at SIGNED_S. */
#include "client/gateway/api/jws.h"

#include <stdlib.h>
#include <string.h>

#define SIGNED_S 1796101200

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char text[] = "GET /api/v1/staff HTTP/1.1\r\nHost: a\r\n\r\n";
    static struct kz_http_request request;
    uint8_t key_hash[32];
    size_t used = 0;

    if (request.path == NULL) (void)kz_http_request_feed(&request, text, sizeof text - 1, &used);
    char *token = malloc(size + 1);
    if (token == NULL) return 0;
    memcpy(token, data, size);
    token[size] = '\0';
    (void)kz_jws_check(token, &request, SIGNED_S, key_hash);
    free(token);
    return 0;
}
