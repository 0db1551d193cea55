/* SPDX-License-Identifier: Apache-2.0 */
/* The cryptography of Web Push. It encrypts a message for one browser, so that the push service
 * cannot read it (RFC 8291), and signs the token that identifies the server to the push service
 * (VAPID, RFC 8292). */
#ifndef KZ_CRYPTO_WEB_PUSH_H
#define KZ_CRYPTO_WEB_PUSH_H

#include "client/common/crypto/signature.h"
#include "statemachine/base/status.h"

#define KZ_POINT_SIZE       65 /* The size of an uncompressed P-256 public key. */
#define KZ_PUSH_SECRET_SIZE 16
#define KZ_PUSH_TEXT_MAX                                                                           \
    3000 /* The maximum plaintext size in bytes. The encrypted message then fits in the 4096 bytes \
            that every push service must accept (RFC 8030, section 7.2). */
#define KZ_PUSH_EXTRA (16 + 4 + 1 + KZ_POINT_SIZE + 1 + 16)

struct kz_push_key;

/* Reads the P-256 key from the PEM file PATH, and creates the file first if it does not exist.
 * Errors: those of kz_key_open(). */
enum kz_status kz_push_key_open(const char *path, struct kz_push_key **out_key,
                                struct kz_error *error);
void kz_push_key_destroy(struct kz_push_key *key); /* KEY may be NULL. */

/* Returns the public key, which a browser needs in order to subscribe. It is valid until KEY is
 * destroyed. */
const uint8_t *kz_push_key_public(const struct kz_push_key *key);

/* Signs TEXT with ES256 (RFC 7518, section 3.4). Returns false if memory runs out. */
bool kz_push_key_sign(const struct kz_push_key *key, const void *text, size_t size,
                      uint8_t out_signature[static KZ_SIGNATURE_SIZE]);

/* Encrypts TEXT for the browser that has the public key BROWSER_KEY and the authentication secret
 * SECRET. Writes SIZE + KZ_PUSH_EXTRA bytes to OUT, which form an `aes128gcm` body (RFC 8188) with
 * one record. Returns false if BROWSER_KEY is not a valid key or memory runs out. */
bool kz_push_encrypt(const uint8_t browser_key[static KZ_POINT_SIZE],
                     const uint8_t secret[static KZ_PUSH_SECRET_SIZE], const void *text,
                     size_t size, uint8_t *out);

#endif
