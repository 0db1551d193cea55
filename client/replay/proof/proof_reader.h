/* SPDX-License-Identifier: Apache-2.0 */
/* A strict reader for the lines of a proof. Each value has exactly one accepted spelling. A failure
 * is sticky: nothing more is read after it, so the caller needs to check `failed` only once, at the
 * end. */
#ifndef KZ_PROOF_PROOF_READER_H
#define KZ_PROOF_PROOF_READER_H

#include "log/merkle/proof.h"

#include <stddef.h>

struct kz_proof_reader {
    const char *next;
    const char *end;
    bool failed;
};

/* Returns true if LITERAL comes next, without consuming it. */
bool kz_proof_reader_starts_with(const struct kz_proof_reader *reader, const char *literal);

/* Consumes LITERAL, and fails if it does not come next. */
void kz_proof_reader_skip(struct kz_proof_reader *reader, const char *literal);

/* Reads a decimal number of at most 2^63 − 1. Returns 0 after a failure. */
uint64_t kz_proof_reader_number(struct kz_proof_reader *reader);

/* These two functions read exactly SIZE bytes. The first reads lower-case hexadecimal digits, for a
 * SIZE of at most 32, and the second reads base64. */
void kz_proof_reader_hex(struct kz_proof_reader *reader, uint8_t *out, size_t size);
void kz_proof_reader_base64(struct kz_proof_reader *reader, uint8_t *out, size_t size);

/* Reads the rest of the line as base64, up to CAPACITY bytes. Returns the number of decoded
 * bytes. */
size_t kz_proof_reader_bytes(struct kz_proof_reader *reader, uint8_t *out, size_t capacity);

/* Reads hashes, one per line, and the empty line after them. */
void kz_proof_reader_hashes(struct kz_proof_reader *reader, struct kz_proof *out_proof);

/* Consumes the rest of the line, including its newline. Returns the text without the newline, or
 * NULL after a failure. */
const char *kz_proof_reader_line(struct kz_proof_reader *reader, size_t *out_size);

#endif
