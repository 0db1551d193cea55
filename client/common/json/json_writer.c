/* SPDX-License-Identifier: Apache-2.0 */
/* Writes JSON numbers, strings and keys directly into a buffer, without allocating. */
#include "client/common/json/json_writer.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <string.h>

char *kz_put_unsigned(char *out, uint64_t value)
{
    char digits[20];
    size_t first = sizeof digits;
    do {
        digits[--first] = (char)('0' + value % 10);
        value /= 10;
    } while (value > 0);
    memcpy(out, digits + first, sizeof digits - first);
    return out + (sizeof digits - first);
}

char *kz_put_signed(char *out, int64_t value)
{
    if (value >= 0) return kz_put_unsigned(out, (uint64_t)value);
    *out++ = '-';
    return kz_put_unsigned(out, 0 - (uint64_t)value);
}

char *kz_put_quoted(char *out, const char *string)
{
    *out++ = '"';
    out = stpcpy(out, string);
    *out++ = '"';
    return out;
}

char *kz_put_key(char *out, const char *name)
{
    *out++ = ',';
    out = kz_put_quoted(out, name);
    *out++ = ':';
    return out;
}

char *kz_put_hex(char *out, const uint8_t *bytes, size_t size)
{
    *out++ = '"';
    out = kz_hex_write(bytes, size, out) + 2 * size;
    *out++ = '"';
    return out;
}

static char *put_escape(char *out, char byte)
{
    static const char digits[] = "0123456789ABCDEF";
    *out++ = '\\';
    switch (byte) {
    case '"':
    case '\\': *out++ = byte; return out;
    case '\b': *out++ = 'b'; return out;
    case '\f': *out++ = 'f'; return out;
    case '\n': *out++ = 'n'; return out;
    case '\r': *out++ = 'r'; return out;
    case '\t': *out++ = 't'; return out;
    default: break;
    }
    out = stpcpy(out, "u00");
    *out++ = digits[byte >> 4];
    *out++ = digits[byte & 15];
    return out;
}

static bool is_plain(char byte)
{
    return (unsigned char)byte >= ' ' && byte != '"' && byte != '\\';
}

char *kz_put_text(char *out, struct kz_text text)
{
    KZ_ASSERT(text.size <= KZ_LONG_TEXT_SIZE_MAX);
    *out++ = '"';
    for (size_t i = 0; i < text.size; i++) {
        char byte = text.bytes[i];
        if (is_plain(byte)) {
            *out++ = byte;
        } else {
            out = put_escape(out, byte);
        }
    }
    *out++ = '"';
    return out;
}

void kz_json_print_text(const char *text, size_t size, FILE *out)
{
    char escape[sizeof "\\u0000"];
    size_t printed = 0;
    (void)fputc('"', out);
    for (size_t i = 0; i < size; i++) {
        if (is_plain(text[i])) continue;
        (void)fwrite(text + printed, 1, i - printed, out);
        const char *end = put_escape(escape, text[i]);
        (void)fwrite(escape, 1, (size_t)(end - escape), out);
        printed = i + 1;
    }
    if (printed < size) (void)fwrite(text + printed, 1, size - printed, out);
    (void)fputc('"', out);
}
