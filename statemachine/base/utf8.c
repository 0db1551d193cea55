/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes, encodes and checks UTF-8, one character at a time. */
#include "statemachine/base/utf8.h"

#include "statemachine/base/assert.h"

#include <string.h>

size_t kz_utf8_decode(const char *bytes, size_t size, uint32_t *out_code)
{
    /* The smallest valid code point for each encoded size. A smaller one is an overlong
     * encoding. */
    static const uint32_t smallest[] = {0, 0, 0x80, 0x800, 0x10000};

    const uint8_t *text = (const uint8_t *)bytes;
    uint8_t first = text[0];
    size_t count = first < 0x80 ? 1 : first < 0xc0 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (count == 0 || first > 0xf4 || count > size) return 0;

    uint32_t code = count == 1 ? first : first & (0x7fU >> count);
    for (size_t i = 1; i < count; i++) {
        if ((text[i] & 0xc0) != 0x80) return 0;
        code = code << 6 | (text[i] & 0x3fU);
    }
    if (code < smallest[count] || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) return 0;
    *out_code = code;
    return count;
}

size_t kz_utf8_encode_short(uint32_t code, char *out)
{
    KZ_ASSERT(code < 0x800);
    if (code < 0x80) {
        out[0] = (char)code;
        return 1;
    }
    out[0] = (char)(0xc0 | code >> 6);
    out[1] = (char)(0x80 | (code & 0x3f));
    return 2;
}

static bool is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code <= 0x9f);
}

static bool is_text(const char *text, size_t size, bool may_have_controls)
{
    for (size_t i = 0; i < size;) {
        uint32_t code = 0;
        size_t count = kz_utf8_decode(text + i, size - i, &code);
        if (count == 0 || code == 0) return false;
        if (!may_have_controls && is_control(code)) return false;
        i += count;
    }
    return true;
}

bool kz_utf8_is_text(const char *text, size_t size)
{
    return is_text(text, size, true);
}

bool kz_utf8_is_printable(const char *text, size_t size)
{
    return is_text(text, size, false);
}

size_t kz_utf8_count(const char *text, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++)
        count += (text[i] & 0xc0) != 0x80;
    return count;
}

size_t kz_utf8_cut(const char *text, size_t size, size_t size_max)
{
    if (size <= size_max) return size;
    for (size = size_max; size > 0 && size_max - size < 3 && (text[size] & 0xc0) == 0x80;)
        size--;
    return size;
}

char *kz_utf8_repair(char *text)
{
    char *end = text;

    for (const char *next = text; *next != '\0';) {
        uint32_t code;
        size_t size = kz_utf8_decode(next, strnlen(next, 4), &code);
        memmove(end, next, size);
        end += size;
        next += size;
        if (size > 0) continue;
        while ((*++next & 0xc0) == 0x80) {
        }
        if (*next != '\0' && strncmp(next, "…", 3) != 0 && strncmp(next, "...", 3) != 0)
            *end++ = '?';
    }
    *end = '\0';
    return text;
}
