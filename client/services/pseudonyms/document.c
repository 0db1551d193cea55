/* SPDX-License-Identifier: Apache-2.0 */
/* Folds the spellings of a document's number into one form, without using the locale. */
#include "client/services/pseudonyms/document.h"

#include "client/services/pseudonyms/iin.h"
#include "statemachine/base/utf8.h"

#include <stdint.h>
#include <string.h>

#define CHARACTERS_MIN 5

/* Returns the code point at *TEXT, which is valid UTF-8, and advances past it. */
static uint32_t read_character(const char **text)
{
    uint32_t character = 0;
    *text += kz_utf8_decode(*text, strnlen(*text, 4), &character);
    return character;
}

/* Returns a digit or a letter in upper case, and 0 for any other CHARACTER. Stored pseudonyms
 * depend on the result, so it must not come from a library's version of Unicode. */
static uint32_t to_upper(uint32_t character)
{
    if (character >= '0' && character <= '9') return character;
    if (character >= 'A' && character <= 'Z') return character;
    if (character >= 'a' && character <= 'z') return character - 0x20;
    if (character >= 0x400 && character <= 0x42f) return character;
    if (character >= 0x430 && character <= 0x44f) return character - 0x20;
    if (character >= 0x450 && character <= 0x45f) return character - 0x50;
    /* The additional letters of Central Asia come in pairs, with the capital first. */
    if ((character >= 0x490 && character <= 0x4bf) || (character >= 0x4d0 && character <= 0x4ff))
        return character & ~UINT32_C(1);
    return 0;
}

static uint32_t to_latin(uint32_t capital)
{
    const char *cyrillic = "АВЕКМНОРСТУХІ";

    for (const char *latin = "ABEKMHOPCTYXI"; *latin != '\0'; latin++)
        if (read_character(&cyrillic) == capital) return (uint32_t)*latin;
    return capital;
}

/* CHARACTER is neither a letter nor a digit. U+2000 to U+2027 are spaces, dashes and quotes. */
static bool is_separator(uint32_t character)
{
    return character < 0x80 || character == 0xa0 || character == U'«' || character == U'»' ||
           character == U'№' || (character >= 0x2000 && character <= 0x2027);
}

bool kz_document_fold(const char *text, char out[static KZ_DOCUMENT_SIZE])
{
    unsigned count = 0;

    if (!kz_utf8_is_text(text, strlen(text)) || strpbrk(text, "123456789") == NULL) return false;
    char *next = stpcpy(out, KZ_DOCUMENT_PREFIX);
    while (*text != '\0') {
        uint32_t character = read_character(&text);
        uint32_t folded = to_latin(to_upper(character));

        if (folded == 0 && is_separator(character)) continue;
        if (folded == 0 || ++count > KZ_DOCUMENT_CHARACTERS_MAX) return false;
        next += kz_utf8_encode_short(folded, next);
    }
    *next = '\0';
    /* An identity number that is typed as a document would give its child a second pseudonym. */
    const char *number = out + strlen(KZ_DOCUMENT_PREFIX);
    if (number[0] == 'K' && number[1] == 'Z') number += 2;
    return count >= CHARACTERS_MIN && !kz_iin_is_valid(number);
}
