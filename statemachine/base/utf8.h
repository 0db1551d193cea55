/* SPDX-License-Identifier: Apache-2.0 */
/* UTF-8 validation according to RFC 3629. Overlong encodings, surrogates and code points above
 * U+10FFFF are rejected. */
#ifndef KZ_BASE_UTF8_H
#define KZ_BASE_UTF8_H

#include <stddef.h>
#include <stdint.h>

/* Decodes the first character of the SIZE bytes at BYTES and stores its code point in OUT_CODE.
 * SIZE must be positive. Returns the character's size in bytes, or 0 if it is not valid UTF-8. */
size_t kz_utf8_decode(const char *bytes, size_t size, uint32_t *out_code);

/* Writes CODE, which must be below U+0800, to OUT. Returns its size in bytes, which is 1 or 2. */
size_t kz_utf8_encode_short(uint32_t code, char *out);

/* Returns true if the SIZE bytes at TEXT are valid UTF-8 and contain no NUL. */
bool kz_utf8_is_text(const char *text, size_t size);

/* Returns true if the SIZE bytes at TEXT are valid UTF-8 and contain no control characters (C0, DEL
 * or C1). */
bool kz_utf8_is_printable(const char *text, size_t size);

/* Returns the number of characters in the SIZE bytes at TEXT. */
size_t kz_utf8_count(const char *text, size_t size);

/* Returns the size of the longest prefix of the SIZE bytes at TEXT that has at most SIZE_MAX bytes
 * and splits no character. */
size_t kz_utf8_cut(const char *text, size_t size, size_t size_max);

/* Makes the message TEXT valid UTF-8 in place, and returns it. An invalid sequence becomes "?",
 * except at the end or before an ellipsis, where it is a cut character and is removed. */
char *kz_utf8_repair(char *text);

#endif
