/* SPDX-License-Identifier: Apache-2.0 */
/* The validation and normalization of the names, telephone numbers and reasons that people type. */
#ifndef KZ_NOTIFIER_CONTACTS_TYPED_TEXT_H
#define KZ_NOTIFIER_CONTACTS_TYPED_TEXT_H

#include "client/services/notifier/store/decisions.h"

/* The size of a buffer for a telephone number: a plus, at most 15 digits (E.164), and a NUL. */
#define KZ_PHONE_SIZE          17
#define KZ_NAME_CHARACTERS_MAX 100
#define KZ_NAME_SIZE           (4 * KZ_NAME_CHARACTERS_MAX + 1)

/* Writes the telephone number TEXT to OUT in the international form, such as "+77010000000".
 * Spaces, dashes, dots and brackets are ignored. A number of Kazakhstan may begin with +7, 8 or 7,
 * or directly with its area code. Any other number must begin with a plus. Returns false if TEXT is
 * not a complete telephone number. */
bool kz_phone_normalize(const char *text, char out[static KZ_PHONE_SIZE]);

/* Returns true if TEXT is meant as a telephone number, whether or not it is a valid one. Other
 * addresses for the external program, such as "@name", are not. */
bool kz_phone_is_meant(const char *text);

/* Writes the name TEXT to OUT without its leading and trailing spaces. The result may be empty.
 * Returns false if the name is not valid UTF-8, has more than KZ_NAME_CHARACTERS_MAX characters, or
 * has a control character, a line separator, or a character that changes the direction of text. */
bool kz_name_normalize(const char *text, char out[static KZ_NAME_SIZE]);

/* Does the same for the reason of a decision, which has 1 to KZ_REASON_CHARACTERS_MAX characters
 * and may contain tabs and line breaks. */
bool kz_reason_normalize(const char *text, char out[static KZ_REASON_SIZE]);

#endif
