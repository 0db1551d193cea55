/* SPDX-License-Identifier: Apache-2.0 */
/* Kazakhstan's individual identity numbers (IIN; ИИН, ЖСН). A number has 12 digits, the last of
 * which is a check digit. */
#ifndef KZ_PSEUDONYMS_IIN_H
#define KZ_PSEUDONYMS_IIN_H

#define KZ_IIN_DIGITS 12

/* Returns true if TEXT has 12 digits and a correct check digit. The check detects most single-digit
 * errors, but not all. */
bool kz_iin_is_valid(const char *text);

/* Returns true if TEXT is valid but was evidently typed to fill a field: its first 11 digits are
 * equal, or count up or down. */
bool kz_iin_is_placeholder(const char *text);

/* Returns the last two digits of the year of birth in the valid identity number TEXT. */
unsigned kz_iin_year(const char *text);

#endif
