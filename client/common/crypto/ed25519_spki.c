/* SPDX-License-Identifier: Apache-2.0 */
/* The encoding and the hash of an Ed25519 public key. The audit page uses them without OpenSSL. */
#include "client/common/crypto/ed25519_key.h"

#include "log/merkle/sha256.h"

#include <assert.h>
#include <string.h>

void kz_key_spki(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_spki[static KZ_KEY_SPKI_SIZE])
{
    static const uint8_t ED25519[] = {0x30, 0x2a, 0x30, 0x05, 0x06, 0x03,
                                      0x2b, 0x65, 0x70, 0x03, 0x21, 0x00};
    static_assert(sizeof ED25519 + KZ_KEY_SIZE == KZ_KEY_SPKI_SIZE,
                  "the key must follow the prefix");

    memcpy(out_spki, ED25519, sizeof ED25519);
    memcpy(out_spki + sizeof ED25519, public_key, KZ_KEY_SIZE);
}

void kz_key_hash(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_hash[static KZ_KEY_HASH_SIZE])
{
    uint8_t spki[KZ_KEY_SPKI_SIZE];

    kz_key_spki(public_key, spki);
    kz_sha256(spki, sizeof spki, out_hash);
}
