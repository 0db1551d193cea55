/* SPDX-License-Identifier: Apache-2.0 */
/* The validation and normalization of names, telephone numbers and reasons. */
#include "client/services/notifier/contacts/typed_text.h"

#include "statemachine/base/utf8.h"

#include <stdio.h>
#include <string.h>
#include <wchar.h>

#define NATIONAL_DIGITS          10 /* The digits after +7. */
#define INTERNATIONAL_DIGITS_MIN 8

/* Copies the digits of TEXT to OUT_DIGITS. Returns false if there are too many, or if TEXT has
 * anything other than digits, separators and one plus before the first digit. */
static bool read_digits(const char *text, char out_digits[static KZ_PHONE_SIZE - 1],
                        bool *out_has_plus)
{
    /* A number that was copied from a telephone's address book may have typographic spaces and
     * dashes, and may be enclosed in the invisible marks U+202A to U+202D. */
    static const wchar_t separators[] = L" -.()\u00a0\u2009\u202f\u2010\u2011\u2012\u2013\u2014"
                                        L"\u2212\u200e\x202a\x202c\x202d";
    size_t count = 0;
    bool has_plus = false;

    if (!kz_utf8_is_text(text, strlen(text))) return false;
    for (uint32_t character = 0; *text != '\0';) {
        text += kz_utf8_decode(text, strnlen(text, 4), &character);
        if (character >= '0' && character <= '9' && count < KZ_PHONE_SIZE - 2) {
            out_digits[count++] = (char)character;
        } else if (character == '+' && count == 0 && !has_plus) {
            has_plus = true;
        } else if (wcschr(separators, (wchar_t)character) == NULL) {
            return false;
        }
    }
    out_digits[count] = '\0';
    *out_has_plus = has_plus;
    return true;
}

bool kz_phone_normalize(const char *text, char out[static KZ_PHONE_SIZE])
{
    char digits[KZ_PHONE_SIZE - 1];
    bool has_plus = false;

    if (!read_digits(text, digits, &has_plus)) return false;
    size_t count = strlen(digits);
    if (has_plus && digits[0] != '7') {
        /* "+8 701…" is a mistyped "8 701…". No country has such numbers. */
        bool is_mistyped = count == NATIONAL_DIGITS + 1 && strncmp(digits, "87", 2) == 0;
        if (count < INTERNATIONAL_DIGITS_MIN || digits[0] == '0' || is_mistyped) return false;
        (void)snprintf(out, KZ_PHONE_SIZE, "+%s", digits);
        return true;
    }
    bool has_prefix = count == NATIONAL_DIGITS + 1 && (digits[0] == '7' || digits[0] == '8');
    bool is_national = count == NATIONAL_DIGITS && digits[0] == '7' && !has_plus;
    const char *national = has_prefix ? digits + 1 : digits;
    /* No area code under +7 begins with 0, 1, 2 or 5. */
    if ((!has_prefix && !is_national) || strchr("0125", national[0]) != NULL) return false;
    (void)snprintf(out, KZ_PHONE_SIZE, "+7%.10s", national);
    return true;
}

bool kz_phone_is_meant(const char *text)
{
    if (strchr(text, '@') != NULL) return false;
    if (text[0] == '+') return true;
    for (; *text != '\0'; text++)
        if ((*text >= 'a' && *text <= 'z') || (*text >= 'A' && *text <= 'Z')) return false;
    return true;
}

/* Returns true if CODE breaks a line, has no width, or changes the direction of text. */
static bool is_invisible(uint32_t code)
{
    return code == 0x61c || code == 0x200b || code == 0x200e || code == 0x200f || code == 0xfeff ||
           (code >= 0x2028 && code <= 0x202f) || (code >= 0x2060 && code <= 0x206f);
}

/* Copies TEXT to OUT without the BLANKS at its ends. No other control character is allowed. */
static bool normalize(const char *text, const char *blanks, unsigned characters_max, char *out)
{
    unsigned characters = 0;

    text += strspn(text, blanks);
    size_t size = strlen(text);
    while (size > 0 && strchr(blanks, text[size - 1]) != NULL)
        size--;
    for (size_t i = 0, word = 0; i < size; i += word + 1) {
        word = strcspn(text + i, blanks);
        if (!kz_utf8_is_printable(text + i, word)) return false;
    }
    for (size_t i = 0; i < size;) {
        uint32_t code = 0;
        i += kz_utf8_decode(text + i, size - i, &code);
        if (++characters > characters_max || is_invisible(code)) return false;
    }
    memcpy(out, text, size);
    out[size] = '\0';
    return true;
}

bool kz_name_normalize(const char *text, char out[static KZ_NAME_SIZE])
{
    return normalize(text, " ", KZ_NAME_CHARACTERS_MAX, out);
}

bool kz_reason_normalize(const char *text, char out[static KZ_REASON_SIZE])
{
    return normalize(text, " \t\r\n", KZ_REASON_CHARACTERS_MAX, out) && out[0] != '\0';
}
