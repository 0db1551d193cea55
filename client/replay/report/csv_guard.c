/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which text cells need a guard. Text may be a number or a date if it contains a digit, and
 * every word in it is a unit or the name of a month. */
#include "client/replay/report/csv_guard.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/utf8.h"

#include <stdint.h>
#include <string.h>

/* No number or date is longer than this. */
#define VALUE_SIZE_MAX 255
/* A spreadsheet shows longer numbers with an exponent. */
#define WHOLE_DIGITS_MAX  11
#define MONTH_LETTERS_MIN 3
#define DIGITS            "0123456789"

static const char *const constants[] = {"true",   "false",  "истина", "ложь",
                                        "ақиқат", "жалған", NULL};
static const char *const units[] = {"e", "t", "am", "pm", "г", "ж", "р", "руб", "тг", NULL};
static const char *const wide_signs[] = {"\u00a0", "€", "₸", "₽", NULL};
static const char *const months[] = {
    "january", "february",  "march",    "april",    "may",      "june",      "july",
    "august",  "september", "october",  "november", "december", "январь",    "февраль",
    "март",    "апрель",    "май",      "июнь",     "июль",     "август",    "сентябрь",
    "октябрь", "ноябрь",    "декабрь",  "января",   "февраля",  "марта",     "апреля",
    "мая",     "июня",      "июля",     "августа",  "сентября", "октября",   "ноября",
    "декабря", "қаңтар",    "ақпан",    "наурыз",   "сәуір",    "мамыр",     "маусым",
    "шілде",   "тамыз",     "қыркүйек", "қазан",    "қараша",   "желтоқсан", NULL};

/* Converts the Latin, Russian and Kazakh letters of TEXT to lower case, in place. */
static void make_lower_case(char *text)
{
    for (; *text != '\0'; text++) {
        if (*text >= 'A' && *text <= 'Z') *text = (char)(*text - 'A' + 'a');
        uint32_t code = 0;
        if (kz_utf8_decode(text, strnlen(text, 2), &code) != 2) continue;
        if (code >= 0x400 && code < 0x410) code += 0x50;
        if (code >= 0x410 && code < 0x430) code += 0x20;
        if (code >= 0x490 && code < 0x4ea) code |= 1;
        (void)kz_utf8_encode_short(code, text);
    }
}

/* Returns true if the SIZE bytes at WORD are one of WORDS or, with MAY_BE_SHORT, its beginning. */
static bool is_among(const char *word, size_t size, const char *const *words, bool may_be_short)
{
    for (; *words != NULL; words++)
        if (strncmp(*words, word, size) == 0 && (may_be_short || (*words)[size] == '\0'))
            return true;
    return false;
}

static bool is_part_of_value(const char *word, size_t size)
{
    return size == 0 || is_among(word, size, units, false) ||
           (kz_utf8_count(word, size) >= MONTH_LETTERS_MIN && is_among(word, size, months, true));
}

/* Returns the size of the digits or signs at the start of TEXT, or 0 if a word begins there. */
static size_t size_of_signs(const char *text)
{
    for (const char *const *sign = wide_signs; *sign != NULL; sign++)
        if (strncmp(text, *sign, strlen(*sign)) == 0) return strlen(*sign);
    return strspn(text, DIGITS " .,:/()%+$-");
}

static bool has_only_parts_of_values(const char *text)
{
    while (*text != '\0') {
        size_t size = 0;
        while (text[size] != '\0' && size_of_signs(text + size) == 0)
            size++;
        if (!is_part_of_value(text, size)) return false;
        text += size + size_of_signs(text + size);
    }
    return true;
}

bool kz_csv_guard_is_needed(const char *text, size_t size)
{
    char plain[VALUE_SIZE_MAX + 1];

    KZ_ASSERT(text != NULL || size == 0);
    if (size > 0 && strchr("=+-@\t\r", text[0]) != NULL) return true;
    for (; size > 0 && text[0] == ' '; size--)
        text++;
    while (size > 0 && text[size - 1] == ' ')
        size--;
    if (size == 0 || size > VALUE_SIZE_MAX) return false;

    memcpy(plain, text, size);
    plain[size] = '\0';
    make_lower_case(plain);
    if (is_among(plain, strlen(plain), constants, false)) return true;
    if (strspn(plain, DIGITS) == size)
        return size > WHOLE_DIGITS_MAX || (size > 1 && plain[0] == '0');
    return strpbrk(plain, DIGITS) != NULL && has_only_parts_of_values(plain);
}
