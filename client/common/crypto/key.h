/* SPDX-License-Identifier: Apache-2.0 */
/* An Ed25519 key: who a node or a client is. The private key stays in its file, which only its
 * owner may read, and in the memory of the process. */
#ifndef KZ_CRYPTO_KEY_H
#define KZ_CRYPTO_KEY_H

#include "client/common/crypto/signature.h"
#include "statemachine/base/status.h"

#define KZ_KEY_SIZE      32 /* a public key */
#define KZ_KEY_SPKI_SIZE 44 /* the same as SubjectPublicKeyInfo in DER */
#define KZ_KEY_HASH_SIZE 32

struct kz_key;

/* Makes a new key in memory. Returns: NULL without memory. */
struct kz_key *kz_key_create(void);

/* Reads the key of the PEM file PATH. Errors: KZ_NOT_FOUND, KZ_IO when it can not be read,
 * KZ_USAGE when others may read it, KZ_MALFORMED when it has no Ed25519 key, KZ_NO_MEMORY. */
enum kz_status kz_key_read(const char *path, struct kz_key **out_key, struct kz_error *error);

/* The same, but a missing file is made first, with mode 0600 and a new key. Two processes that do
 * so at the same time get the same key. The folder must be there. */
enum kz_status kz_key_open(const char *path, struct kz_key **out_key, struct kz_error *error);

void kz_key_destroy(struct kz_key *key); /* NULL is fine */

/* Returns: the KZ_KEY_SIZE bytes of KEY's public key, which stay as long as KEY. */
const uint8_t *kz_key_public(const struct kz_key *key);

/* Signs TEXT, by Ed25519. Any thread may do so. Returns: false without memory. */
bool kz_key_sign(const struct kz_key *key, const void *text, size_t size,
                 uint8_t out_signature[static KZ_SIGNATURE_SIZE]);

/* PUBLIC_KEY as SubjectPublicKeyInfo in DER (RFC 8410), and the SHA-256 of that, which an `actor`
 * entry names. */
void kz_key_spki(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_spki[static KZ_KEY_SPKI_SIZE]);
void kz_key_hash(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_hash[static KZ_KEY_HASH_SIZE]);

#endif
