/* SPDX-License-Identifier: Apache-2.0 */
/* Hexadecimal encoding and decoding, for ids and hashes. */
#ifndef KZ_BASE_HEX_H
#define KZ_BASE_HEX_H

#include <stddef.h>
#include <stdint.h>

/* Encodes SIZE bytes into OUT as 2 × SIZE lower-case digits and a terminating NUL. Returns OUT. */
char *kz_hex_write(const uint8_t *bytes, size_t size, char *out);

/* Decodes TEXT into the SIZE bytes at OUT. Returns false unless TEXT consists of exactly 2 × SIZE
 * hexadecimal digits, in upper or lower case. OUT may have been modified after a failure. */
bool kz_hex_read(const char *text, uint8_t *out, size_t size);

#endif
