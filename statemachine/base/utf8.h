/* SPDX-License-Identifier: Apache-2.0 */
/* UTF-8 validation according to RFC 3629. Overlong encodings, surrogates and code points above
 * U+10FFFF are rejected. */
#ifndef KZ_BASE_UTF8_H
#define KZ_BASE_UTF8_H

#include <stddef.h>

/* Returns true if the SIZE bytes at TEXT are valid UTF-8 and contain no NUL. */
bool kz_utf8_is_text(const char *text, size_t size);

/* Returns true if the SIZE bytes at TEXT are valid UTF-8 and contain no control characters (C0, DEL
 * or C1). */
bool kz_utf8_is_printable(const char *text, size_t size);

/* Makes the message TEXT valid UTF-8 in place, and returns it. An invalid sequence becomes "?",
 * except at the end or before an ellipsis, where it is a cut character and is removed. */
char *kz_utf8_repair(char *text);

#endif
