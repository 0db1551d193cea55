/* SPDX-License-Identifier: Apache-2.0 */
/* HMAC-SHA-256, implemented with OpenSSL. */
#include "client/common/crypto/hmac.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

bool kz_mac(const uint8_t key[static KZ_MAC_SIZE], const void *text, size_t size,
            uint8_t out[static KZ_MAC_SIZE])
{
    unsigned out_size = 0;

    return HMAC(EVP_sha256(), key, KZ_MAC_SIZE, text, size, out, &out_size) != NULL &&
           out_size == KZ_MAC_SIZE;
}
