/* SPDX-License-Identifier: Apache-2.0 */
/* Ids and hashes as hexadecimal digits. */
#ifndef KZ_BASE_HEX_H
#define KZ_BASE_HEX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Writes SIZE bytes as 2 × SIZE lower-case digits, and a zero byte behind them. Returns: OUT. */
char *kz_hex_write(const uint8_t *bytes, size_t size, char *out);

/* Reads exactly 2 × SIZE digits of either case. Returns: false when TEXT is anything else; OUT may
 * have changed then. */
bool kz_hex_read(const char *text, uint8_t *out, size_t size);

#endif
