/* SPDX-License-Identifier: Apache-2.0 */
/* The request ids with which clients create kindergartens. */
#include "statemachine/record/kindergarten_request.h"

#include "statemachine/base/bytes.h"

#include <string.h>

static const uint8_t prefix[] = {'k', 'e', 'z', 'e', 'k', '/', 'k', 'g', 'r', 't', 'n', '/'};

void kz_kindergarten_request_make(uint32_t number, uint8_t out_request[static KZ_ID_SIZE])
{
    memcpy(out_request, prefix, sizeof prefix);
    kz_put_u32(out_request + sizeof prefix, number);
}

bool kz_kindergarten_request_matches(const uint8_t request[static KZ_ID_SIZE])
{
    return memcmp(request, prefix, sizeof prefix) == 0;
}
