/* SPDX-License-Identifier: Apache-2.0 */
/* The cryptography of Web Push: a message for one browser alone, through a push service that can
 * not read it (RFC 8291), and the server's signature for that service (RFC 8292). */
#ifndef KZ_CRYPTO_WEB_PUSH_H
#define KZ_CRYPTO_WEB_PUSH_H

#include "client/common/crypto/signature.h"
#include "statemachine/base/status.h"

#define KZ_POINT_SIZE       65 /* a public key of P-256, not compressed */
#define KZ_PUSH_SECRET_SIZE 16
#define KZ_PUSH_TEXT_MAX    3000 /* a service has to take 4096 bytes in all (RFC 8030, 7.2) */
#define KZ_PUSH_EXTRA       (16 + 4 + 1 + KZ_POINT_SIZE + 1 + 16)

struct kz_push_key;

/* Reads the P-256 key of the PEM file PATH; a missing one is made first. Errors: as kz_key_open().
 */
enum kz_status kz_push_key_open(const char *path, struct kz_push_key **out_key,
                                struct kz_error *error);
void kz_push_key_destroy(struct kz_push_key *key); /* NULL is fine */

/* Returns: the point, which browsers ask for when they subscribe. As long as KEY. */
const uint8_t *kz_push_key_public(const struct kz_push_key *key);

/* Signs TEXT by ES256 (RFC 7518, 3.4). Returns: false without memory. */
bool kz_push_key_sign(const struct kz_push_key *key, const void *text, size_t size,
                      uint8_t out_signature[static KZ_SIGNATURE_SIZE]);

/* Encrypts TEXT for the browser whose key is POINT and whose secret is SECRET: SIZE + KZ_PUSH_EXTRA
 * bytes, an `aes128gcm` body (RFC 8188) of one record. Returns: false when POINT is no key, or
 * without memory. */
bool kz_push_encrypt(const uint8_t point[static KZ_POINT_SIZE],
                     const uint8_t secret[static KZ_PUSH_SECRET_SIZE], const void *text,
                     size_t size, uint8_t *out);

#endif
