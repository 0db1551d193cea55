/* SPDX-License-Identifier: Apache-2.0 */
/* Base64 and base64url (RFC 4648, sections 4 and 5), without line breaks. */
#ifndef KZ_BASE_BASE64_H
#define KZ_BASE_BASE64_H

#include <stddef.h>
#include <stdint.h>

/* The number of characters in the base64 encoding of SIZE bytes, excluding the terminating NUL. */
#define KZ_BASE64_SIZE(size) (((size) + 2) / 3 * 4)

/* Encodes SIZE bytes into OUT as KZ_BASE64_SIZE(SIZE) characters and a terminating NUL. Returns a
 * pointer to the NUL. */
char *kz_base64_write(const uint8_t *bytes, size_t size, char *out);

/* Decodes the SIZE characters at TEXT into OUT. Only the canonical encoding is accepted. Returns
 * false if TEXT is invalid or decodes to more than CAPACITY bytes; OUT may have been modified in
 * that case. */
bool kz_base64_read(const char *text, size_t size, uint8_t *out, size_t capacity, size_t *out_size);

/* The same in base64url. The padding is not written, although OUT needs room for it, and is
 * optional in TEXT. */
char *kz_base64url_write(const void *bytes, size_t size, char *out);
bool kz_base64url_read(const char *text, size_t size, uint8_t *out, size_t capacity,
                       size_t *out_size);

#endif
