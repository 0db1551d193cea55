/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the folding of search texts. A folded text is UTF-8, folds to itself, and is
 * only cut short by a small buffer. */
#include "client/services/gateway/details/search_text.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdint.h>
#include <string.h>

#define TEXT_SIZE 256

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(const char *text, size_t size)
{
    char once[KZ_SEARCH_FOLD_CAPACITY(TEXT_SIZE)];
    char twice[sizeof once];
    char cut[8];
    size_t folded_size = kz_search_fold(text, size, once, sizeof once);

    KZ_ASSERT(folded_size < KZ_SEARCH_FOLD_CAPACITY(size) && kz_utf8_is_text(once, folded_size));
    (void)kz_search_fold(once, folded_size, twice, sizeof twice);
    KZ_ASSERT(strcmp(once, twice) == 0);
    size_t word_bytes = 0;
    for (struct kz_search_span word = {once, 0}; kz_search_next_word(&word);)
        word_bytes += 1 + word.size;
    KZ_ASSERT(word_bytes == folded_size);
    size_t cut_size = kz_search_fold(text, size, cut, sizeof cut);
    KZ_ASSERT(cut_size <= folded_size && memcmp(cut, once, cut_size) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size <= TEXT_SIZE) check((const char *)data, size);
    return 0;
}
