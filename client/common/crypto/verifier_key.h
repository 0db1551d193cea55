/* SPDX-License-Identifier: Apache-2.0 */
/* Verifier keys (C2SP signed-note). A verifier key is a public key with its owner's name:
 *
 *   <name>+<key id, 8 hex digits>+<base64 of the key type (1 byte) and an Ed25519 key (32)>
 *
 * The key id is the start of the SHA-256 of the name, a newline, the key type and the key.
 */
#ifndef KZ_CRYPTO_VERIFIER_KEY_H
#define KZ_CRYPTO_VERIFIER_KEY_H

#include "client/common/crypto/ed25519_key.h"

#define KZ_KEY_ID_SIZE            4
#define KZ_KEY_NAME_SIZE_MAX      100 /* The limit for a witness's name and for a log's origin. */
#define KZ_VERIFIER_KEY_TEXT_SIZE (KZ_KEY_NAME_SIZE_MAX + 55) /* With the terminating zero. */
#define KZ_WITNESSES_MAX          8

enum kz_key_type {
    KZ_KEY_TYPE_NOTE = 1,        /* The key signs the text of a note. Logs and nodes use it. */
    KZ_KEY_TYPE_COSIGNATURE = 4, /* The key signs a time and a checkpoint. Witnesses use it. */
};

struct kz_verifier_key {
    char name[KZ_KEY_NAME_SIZE_MAX + 1];
    enum kz_key_type type;
    uint8_t id[KZ_KEY_ID_SIZE];
    uint8_t key[KZ_KEY_SIZE];
};

/* A list of witnesses. No two have the same name or the same public key, because a cosignature does
 * not cover the name, and one key could otherwise count twice. */
struct kz_witness_keys {
    unsigned count;
    struct kz_verifier_key keys[KZ_WITNESSES_MAX];
};

/* Returns true if the SIZE bytes at TEXT are a valid key name or origin: 1 to KZ_KEY_NAME_SIZE_MAX
 * printable ASCII characters, without spaces, plus signs, quotation marks and backslashes. */
bool kz_key_name_is_valid(const char *text, size_t size);

/* NAME must be valid. */
void kz_verifier_key_init(struct kz_verifier_key *key, const char *name, enum kz_key_type type,
                          const uint8_t public_key[static KZ_KEY_SIZE]);

/* Formats KEY as a zero-terminated text, and returns OUT_TEXT. */
const char *kz_verifier_key_format(const struct kz_verifier_key *key,
                                   char out_text[static KZ_VERIFIER_KEY_TEXT_SIZE]);

/* Parses the SIZE bytes at TEXT as a witness's verifier key, and appends it to KEYS.
 * Errors: KZ_MALFORMED if it is not such a key, if it repeats a name or a key, or if KEYS is full.
 */
enum kz_status kz_witness_keys_add(struct kz_witness_keys *keys, const char *text, size_t size,
                                   struct kz_error *error);

#endif
