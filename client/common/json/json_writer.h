/* SPDX-License-Identifier: Apache-2.0 */
/* JSON written by hand, for what is written many thousand times a second. Each function writes at
 * OUT, where the caller has room, and returns the place behind what it wrote, as stpcpy() does. */
#ifndef KZ_JSON_JSON_WRITER_H
#define KZ_JSON_JSON_WRITER_H

#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>

char *kz_put_unsigned(char *out, uint64_t value);
char *kz_put_signed(char *out, int64_t value);

/* STRING has nothing to escape. */
char *kz_put_quoted(char *out, const char *string);

/* In quotation marks: hex digits, and a text with what is to be escaped. */
char *kz_put_hex(char *out, const uint8_t *bytes, size_t size);
char *kz_put_text(char *out, struct kz_text text);

/* Writes a comma, NAME and a colon. Whoever began an object writes its brace over the first comma.
 */
char *kz_put_key(char *out, const char *name);

#endif
