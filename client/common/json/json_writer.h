/* SPDX-License-Identifier: Apache-2.0 */
/* A minimal JSON writer for output that is produced many thousands of times per second. Each
 * function writes to OUT and returns a pointer to the end of what it wrote, as stpcpy() does. The
 * caller must provide enough space. */
#ifndef KZ_JSON_JSON_WRITER_H
#define KZ_JSON_JSON_WRITER_H

#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

char *kz_put_unsigned(char *out, uint64_t value);
char *kz_put_signed(char *out, int64_t value);

/* Writes STRING in quotation marks. STRING must not contain characters that need escaping. */
char *kz_put_quoted(char *out, const char *string);

/* These functions write a JSON string. kz_put_hex() writes BYTES as hex digits, and kz_put_text()
 * escapes TEXT as necessary. */
char *kz_put_hex(char *out, const uint8_t *bytes, size_t size);
char *kz_put_text(char *out, struct kz_text text);

/* Writes a comma, the quoted NAME and a colon. To start an object, the caller overwrites the first
 * comma with the opening brace. */
char *kz_put_key(char *out, const char *name);

/* Prints the SIZE bytes of TEXT, which may have any length, to OUT as a JSON string. */
void kz_json_print_text(const char *text, size_t size, FILE *out);

#endif
