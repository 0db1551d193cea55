/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the text of a key fingerprint, which must have one spelling, and the pseudonym server's
 * status line, which contains it. */
#include "client/services/pseudonyms/client.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct kz_fingerprint fingerprint;
    struct kz_pseudonym_status status;
    char text[KZ_FINGERPRINT_TEXT_SIZE + 1];
    char *line = strndup((const char *)data, size);

    KZ_ASSERT(line != NULL);
    if (kz_fingerprint_parse((const char *)data, size, &fingerprint))
        KZ_ASSERT(strcmp(kz_fingerprint_format(&fingerprint, text), line) == 0);
    kz_pseudonym_status_parse(line, &status);
    if (status.state == KZ_KEYS_LOADED)
        KZ_ASSERT(strstr(line, kz_fingerprint_format(&status.fingerprint, text)) != NULL);
    free(line);
    return 0;
}
