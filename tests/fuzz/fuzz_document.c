/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the folding of documents. A canonical form must fit into one word of the pseudonym
 * server's protocol, and must fold to itself. */
#include "client/services/pseudonyms/document.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);
    char folded[KZ_DOCUMENT_SIZE];
    char again[KZ_DOCUMENT_SIZE];

    KZ_ASSERT(text != NULL);
    if (kz_document_fold(text, folded)) {
        KZ_ASSERT(kz_utf8_is_printable(folded, strlen(folded)) && strchr(folded, ' ') == NULL);
        KZ_ASSERT(kz_document_fold(folded + strlen(KZ_DOCUMENT_PREFIX), again));
        KZ_ASSERT(strcmp(folded, again) == 0);
    }
    free(text);
    return 0;
}
