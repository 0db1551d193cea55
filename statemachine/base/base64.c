/* SPDX-License-Identifier: Apache-2.0 */
/* A base64 encoder, and a strict decoder that accepts only the canonical encoding. */
#include "statemachine/base/base64.h"

#include <string.h>

#define COMMON_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static char *encode(const char digits[static 64], const uint8_t *bytes, size_t size, char *out)
{
    for (size_t i = 0; i < size; i += 3) {
        size_t left = size - i;
        uint32_t group = (uint32_t)bytes[i] << 16;
        if (left > 1) group |= (uint32_t)bytes[i + 1] << 8;
        if (left > 2) group |= bytes[i + 2];
        *out++ = digits[group >> 18];
        *out++ = digits[group >> 12 & 63];
        *out++ = left > 1 ? digits[group >> 6 & 63] : '=';
        *out++ = left > 2 ? digits[group & 63] : '=';
    }
    *out = '\0';
    return out;
}

/* Decodes TEXT as if it were padded to a multiple of four characters. */
static bool decode(const char digits[static 64], const char *text, size_t size, uint8_t *out,
                   size_t capacity, size_t *out_size)
{
    size_t padded_size = (size + 3) / 4 * 4;
    while (size > 0 && text[size - 1] == '=')
        size--;
    if (padded_size - size > 2 || size * 3 / 4 > capacity) return false;

    size_t written = 0;
    uint32_t bits = 0; /* The lowest COUNT bits have been decoded but not yet written. */
    unsigned count = 0;
    for (size_t i = 0; i < size; i++) {
        const char *digit = memchr(digits, text[i], 64);
        if (digit == NULL) return false;
        bits = bits << 6 | (uint32_t)(digit - digits);
        count += 6;
        if (count >= 8) out[written++] = (uint8_t)(bits >> (count - 8));
        count %= 8;
    }
    /* In the canonical encoding, the bits that are left over after the last byte are zero. */
    if (bits % (1U << count) != 0) return false;
    *out_size = written;
    return true;
}

char *kz_base64_write(const uint8_t *bytes, size_t size, char *out)
{
    return encode(COMMON_DIGITS "+/", bytes, size, out);
}

bool kz_base64_read(const char *text, size_t size, uint8_t *out, size_t capacity, size_t *out_size)
{
    return size % 4 == 0 && decode(COMMON_DIGITS "+/", text, size, out, capacity, out_size);
}

char *kz_base64url_write(const void *bytes, size_t size, char *out)
{
    char *end = encode(COMMON_DIGITS "-_", bytes, size, out);
    while (end > out && end[-1] == '=')
        *--end = '\0';
    return end;
}

bool kz_base64url_read(const char *text, size_t size, uint8_t *out, size_t capacity,
                       size_t *out_size)
{
    return decode(COMMON_DIGITS "-_", text, size, out, capacity, out_size);
}
