/* SPDX-License-Identifier: Apache-2.0 */
/* The check digit of an identity number. It is a weighted sum modulo 11, computed again with a
 * second set of weights if the first result is 10. */
#include "client/services/pseudonyms/iin.h"

#include <string.h>

static int weighted_sum(const char *text, const int weights[static KZ_IIN_DIGITS - 1])
{
    int sum = 0;
    for (int i = 0; i < KZ_IIN_DIGITS - 1; i++)
        sum += (text[i] - '0') * weights[i];
    return sum % 11;
}

bool kz_iin_is_valid(const char *text)
{
    static const int first[] = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11};
    static const int second[] = {3, 4, 5, 6, 7, 8, 9, 10, 11, 1, 2};

    if (strlen(text) != KZ_IIN_DIGITS || strspn(text, "0123456789") != KZ_IIN_DIGITS) return false;
    int check = weighted_sum(text, first);
    if (check == 10) check = weighted_sum(text, second);
    return check == text[KZ_IIN_DIGITS - 1] - '0';
}

bool kz_iin_is_placeholder(const char *text)
{
    if (!kz_iin_is_valid(text)) return false;
    int step = (text[1] - text[0] + 10) % 10;
    for (int i = 2; i < KZ_IIN_DIGITS - 1; i++)
        if ((text[i] - text[i - 1] + 10) % 10 != step) return false;
    return step == 0 || step == 1 || step == 9;
}

unsigned kz_iin_year(const char *text)
{
    return (unsigned)((text[0] - '0') * 10 + text[1] - '0');
}
