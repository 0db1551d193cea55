/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies signatures made with the keys of Kezek's programs (Ed25519) and of browsers (P-256). */
#ifndef KZ_CRYPTO_SIGNATURE_H
#define KZ_CRYPTO_SIGNATURE_H

#include <stddef.h>
#include <stdint.h>

#define KZ_SIGNATURE_SIZE 64

/* Returns true if SIGNATURE is a valid signature of TEXT by the key SPKI, which is a DER
 * SubjectPublicKeyInfo. Ed25519 signatures follow RFC 8032. P-256 signatures are ECDSA with
 * SHA-256, encoded as r followed by s. Returns false for any other kind of key.
 *
 * The ledger identifies a key by the hash of its encoding. Only the canonical encoding is therefore
 * accepted, which for P-256 has an uncompressed point. This function is thread-safe and takes about
 * 0.1 ms.
 */
bool kz_signature_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                         const uint8_t signature[static KZ_SIGNATURE_SIZE]);

#endif
