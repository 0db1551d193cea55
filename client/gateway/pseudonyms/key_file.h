/* SPDX-License-Identifier: Apache-2.0 */
/* The file of pseudonym keys. It has one key for each value of the first two digits of an identity
 * number, which are the year of birth. Each line has these two digits, a space and a key of 64
 * hexadecimal digits.
 *
 * The file is created once, with all keys. A line that the operator deletes is never generated
 * again, so nobody can link that year's pseudonyms to children any more.
 */
#ifndef KZ_PSEUDONYMS_KEY_FILE_H
#define KZ_PSEUDONYMS_KEY_FILE_H

#include "client/common/crypto/hmac.h"
#include "statemachine/base/status.h"

#define KZ_KEY_FILE_YEARS 100

struct kz_key_file {
    bool has[KZ_KEY_FILE_YEARS];
    uint8_t keys[KZ_KEY_FILE_YEARS][KZ_MAC_SIZE];
};

/* Reads the key file at PATH, after creating it with new keys if it does not exist.
 * Errors: KZ_IO, KZ_NO_SPACE, KZ_USAGE (other users have access to the file), KZ_MALFORMED (a line
 * is invalid; ERROR gives its number). */
enum kz_status kz_key_file_open(const char *path, struct kz_key_file *out_file,
                                struct kz_error *error);

#endif
