/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises the request ids that client/portal/src/register/ledger/entries.ts makes. */
#include "statemachine/record/import_request.h"

#include <string.h>

#define PREFIX     "kzr/"
#define UNDO       PREFIX "undo"
#define CORRECTION PREFIX "corr"

bool kz_import_request_matches(const uint8_t request[static KZ_ID_SIZE])
{
    return memcmp(request, PREFIX, sizeof PREFIX - 1) == 0;
}

enum kz_import_purpose kz_import_request_purpose(const uint8_t request[static KZ_ID_SIZE])
{
    if (memcmp(request, UNDO, sizeof UNDO - 1) == 0) return KZ_IMPORT_UNDO;
    if (memcmp(request, CORRECTION, sizeof CORRECTION - 1) == 0) return KZ_IMPORT_CORRECTION;
    return KZ_IMPORT_UNSTATED;
}
