/* SPDX-License-Identifier: Apache-2.0 */
/* What staff's browsers send as Authorization, of whatever form. No fuzzer finds a right one; only
 * the corpus has one, for GET /api/v1/staff at SIGNED_S. */
#include "client/services/shared/requests/jws.h"

#include <stdlib.h>
#include <string.h>

#define SIGNED_S 1796101200

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct kz_jws_target request = {KZ_HTTP_GET, "/api/v1/staff", "", "", 0};
    uint8_t key_hash[32];

    char *token = malloc(size + 1);
    if (token == NULL) return 0;
    memcpy(token, data, size);
    token[size] = '\0';
    (void)kz_jws_check(token, &request, SIGNED_S, key_hash);
    free(token);
    return 0;
}
