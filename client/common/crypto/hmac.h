/* SPDX-License-Identifier: Apache-2.0 */
/* HMAC-SHA-256 (RFC 2104), a message authentication code. */
#ifndef KZ_CRYPTO_HMAC_H
#define KZ_CRYPTO_HMAC_H

#include <stddef.h>
#include <stdint.h>

#define KZ_MAC_SIZE 32 /* The size of a MAC, and also of a key. */

/* Computes the MAC of the SIZE bytes at TEXT. Returns false if memory runs out. */
bool kz_mac(const uint8_t key[static KZ_MAC_SIZE], const void *text, size_t size,
            uint8_t out[static KZ_MAC_SIZE]);

#endif
