/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the byte order mark and the first invalid byte of a text. */
#include "client/common/json/text_encoding.h"

#include "statemachine/base/utf8.h"

#include <string.h>

size_t kz_text_encoding_bom_size(const char *text, size_t size)
{
    return size >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

bool kz_text_encoding_check(const char *text, size_t size, struct kz_text_location *out_fault)
{
    struct kz_text_location at = {.line = 1, .column = 1};

    for (size_t i = kz_text_encoding_bom_size(text, size); i < size;) {
        uint32_t code = 0;
        size_t step = kz_utf8_decode(text + i, size - i, &code);
        if (step == 0 || code == 0) {
            *out_fault = (struct kz_text_location){at.line, at.column, (int)i + 1};
            return false;
        }
        at.line += code == '\n';
        at.column = code == '\n' ? 1 : at.column + 1;
        i += step;
    }
    return true;
}
