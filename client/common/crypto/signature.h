/* SPDX-License-Identifier: Apache-2.0 */
/* Checks signatures, by the keys of kezek (Ed25519) and those of browsers (P-256). */
#ifndef KZ_CRYPTO_SIGNATURE_H
#define KZ_CRYPTO_SIGNATURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_SIGNATURE_SIZE 64

/* Returns: whether SIGNATURE is that of TEXT by the key SPKI, a SubjectPublicKeyInfo in DER. By an
 * Ed25519 key: RFC 8032. By a P-256 key: ECDSA with SHA-256, as r‖s. The key's bytes must be the
 * usual ones (a P-256 point is not compressed), so that each key has one hash. Another kind of key
 * has signed nothing. Any thread may ask. Cost: some 0.1 ms. */
bool kz_signature_is_right(const uint8_t *spki, size_t spki_size, const void *text,
                           size_t text_size, const uint8_t signature[static KZ_SIGNATURE_SIZE]);

#endif
