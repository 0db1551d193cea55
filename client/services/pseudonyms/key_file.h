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
#include "statemachine/record/key_fingerprint.h"

struct kz_key_file {
    struct kz_fingerprint fingerprint; /* It also shows which years have a key. */
    uint8_t keys[KZ_FINGERPRINT_YEARS][KZ_MAC_SIZE];
};

/* Creates the file PATH with new keys. If the caller is root, the file belongs to the owner of its
 * directory. An existing file is never replaced.
 * Errors: KZ_EXISTS, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_key_file_generate(const char *path, struct kz_error *error);

/* Reads the key file at PATH. After an error, OUT_FILE has no keys.
 * Errors: KZ_NOT_FOUND, KZ_IO, KZ_NO_MEMORY, KZ_USAGE (the owner or the mode is wrong),
 * KZ_MALFORMED (a line is invalid; ERROR gives its number). */
enum kz_status kz_key_file_read(const char *path, struct kz_key_file *out_file,
                                struct kz_error *error);

#endif
