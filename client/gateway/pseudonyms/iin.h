/* SPDX-License-Identifier: Apache-2.0 */
/* Identity numbers (ИИН, ЖСН): 12 digits, the last of which checks the others. */
#ifndef KZ_PSEUDONYMS_IIN_H
#define KZ_PSEUDONYMS_IIN_H

#include <stdbool.h>

#define KZ_IIN_DIGITS 12

/* Returns: whether TEXT is a number that somebody may have. The check finds most mistakes of one
 * digit, not all. */
bool kz_iin_is_right(const char *text);

#endif
