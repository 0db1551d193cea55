/* SPDX-License-Identifier: Apache-2.0 */
/* Bytes as base64 (RFC 4648, section 4): with padding, without line breaks. */
#ifndef KZ_BASE_BASE64_H
#define KZ_BASE_BASE64_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The size of SIZE bytes in base64, without a closing zero. */
#define KZ_BASE64_SIZE(size) (((size) + 2) / 3 * 4)

/* Writes SIZE bytes as KZ_BASE64_SIZE(SIZE) characters, and a zero byte behind them.
 * Returns: the place of that zero. */
char *kz_base64_write(const uint8_t *bytes, size_t size, char *out);

/* Reads the SIZE characters at TEXT, which make at most CAPACITY bytes. Each sequence of bytes has
 * one spelling, and no other is accepted.
 * Returns: false when TEXT is anything else; OUT may have changed then. */
bool kz_base64_read(const char *text, size_t size, uint8_t *out, size_t capacity, size_t *out_size);

#endif
