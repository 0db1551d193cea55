/* SPDX-License-Identifier: Apache-2.0 */
/* Ed25519 key pairs, which identify nodes and clients. A private key exists only in the memory of
 * the process and in its file, which only its owner may read. */
#ifndef KZ_CRYPTO_ED25519_KEY_H
#define KZ_CRYPTO_ED25519_KEY_H

#include "client/common/crypto/signature.h"
#include "statemachine/base/status.h"

#define KZ_KEY_SIZE      32 /* The size of a raw public key. */
#define KZ_KEY_SPKI_SIZE 44 /* The size of a public key as a DER SubjectPublicKeyInfo. */
#define KZ_KEY_HASH_SIZE 32

struct kz_key;

/* Generates a new key in memory. Returns NULL if memory runs out. */
struct kz_key *kz_key_create(void);

/* Reads a key from the PEM file PATH.
 * Errors:
 *   KZ_NOT_FOUND  The file does not exist.
 *   KZ_IO         The file cannot be read.
 *   KZ_USAGE      The file is accessible to other users.
 *   KZ_MALFORMED  The file does not contain an Ed25519 key.
 *   KZ_NO_MEMORY  Memory ran out.
 */
enum kz_status kz_key_read(const char *path, struct kz_key **out_key, struct kz_error *error);

/* Reads a key from the PEM file PATH. If the file does not exist, first creates it with a new key
 * and mode 0600. Two processes that do this concurrently get the same key. The directory must
 * exist. Errors: those of kz_key_read(). */
enum kz_status kz_key_open(const char *path, struct kz_key **out_key, struct kz_error *error);

void kz_key_destroy(struct kz_key *key); /* KEY may be NULL. */

/* Returns the KZ_KEY_SIZE bytes of the public key. They are valid until KEY is destroyed. */
const uint8_t *kz_key_public(const struct kz_key *key);

/* Signs TEXT with Ed25519. This function is thread-safe. Returns false if memory runs out. */
bool kz_key_sign(const struct kz_key *key, const void *text, size_t size,
                 uint8_t out_signature[static KZ_SIGNATURE_SIZE]);

/* kz_key_spki() encodes PUBLIC_KEY as a DER SubjectPublicKeyInfo (RFC 8410). kz_key_hash() computes
 * the SHA-256 of that encoding. The ledger identifies a client's key by this hash, in the field
 * `key_hash` of an `actor` entry. */
void kz_key_spki(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_spki[static KZ_KEY_SPKI_SIZE]);
void kz_key_hash(const uint8_t public_key[static KZ_KEY_SIZE],
                 uint8_t out_hash[static KZ_KEY_HASH_SIZE]);

#endif
