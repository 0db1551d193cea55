/* SPDX-License-Identifier: Apache-2.0 */
/* HMAC-SHA-256 (RFC 2104): a hash that only who has the key can make. */
#ifndef KZ_CRYPTO_HMAC_H
#define KZ_CRYPTO_HMAC_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_MAC_SIZE 32 /* of a key too */

/* Returns: false without memory. */
bool kz_mac(const uint8_t key[static KZ_MAC_SIZE], const void *text, size_t size,
            uint8_t out[static KZ_MAC_SIZE]);

#endif
