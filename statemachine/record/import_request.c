/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises the request ids that client/portal/src/register/ledger/entries.ts makes. */
#include "statemachine/record/import_request.h"

#include <string.h>

#define PREFIX "kzr/"

bool kz_import_request_matches(const uint8_t request[static KZ_ID_SIZE])
{
    return memcmp(request, PREFIX, sizeof PREFIX - 1) == 0;
}
