/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of pseudonyms: one for each first two digits of an identity number, which are a year of
 * birth. A line has the two digits and 64 hexadecimal ones.
 *
 * The file is made once, with all keys. A line that was removed later stays so: nobody can tell
 * then whose old pseudonyms were whose. */
#ifndef KZ_PSEUDONYMS_KEY_FILE_H
#define KZ_PSEUDONYMS_KEY_FILE_H

#include "client/common/crypto/hmac.h"
#include "statemachine/base/status.h"

#define KZ_KEY_FILE_YEARS 100

struct kz_key_file {
    bool has[KZ_KEY_FILE_YEARS];
    uint8_t keys[KZ_KEY_FILE_YEARS][KZ_MAC_SIZE];
};

/* Errors: KZ_IO, KZ_NO_SPACE; KZ_USAGE when others may read it; KZ_MALFORMED with the line. */
enum kz_status kz_key_file_open(const char *path, struct kz_key_file *out_file,
                                struct kz_error *error);

#endif
