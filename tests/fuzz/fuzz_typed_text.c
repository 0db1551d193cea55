/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the validation of names, reasons and telephone numbers. A normalized text must normalize
 * to itself, and must be maskable. */
#include "client/services/notifier/contacts/typed_text.h"
#include "client/services/notifier/requests/mask.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(const char *text, bool (*normalize)(const char *, char *),
                  json_t *(*mask)(const char *))
{
    char once[KZ_REASON_SIZE];
    char twice[KZ_REASON_SIZE];

    if (!normalize(text, once)) return;
    KZ_ASSERT(normalize(once, twice) && strcmp(once, twice) == 0);
    json_t *masked = mask(once);
    KZ_ASSERT(masked != NULL);
    json_decref(masked);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);

    if (text == NULL) return 0;
    (void)kz_phone_is_meant(text);
    check(text, kz_phone_normalize, kz_mask_phone);
    check(text, kz_name_normalize, kz_mask_name);
    check(text, kz_reason_normalize, json_string);
    free(text);
    return 0;
}
