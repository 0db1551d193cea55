/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the lines of a proof. Each value has one spelling. Failure is sticky: after it nothing is
 * read, and who reads checks only once. */
#ifndef KZ_PROOF_PROOF_READER_H
#define KZ_PROOF_PROOF_READER_H

#include "log/merkle/proof.h"

#include <stddef.h>

struct kz_proof_reader {
    const char *next;
    const char *end;
    bool failed;
};

/* Returns: whether LITERAL comes next. */
bool kz_proof_reader_sees(const struct kz_proof_reader *reader, const char *literal);

/* Reads LITERAL, which must come next. */
void kz_proof_reader_skip(struct kz_proof_reader *reader, const char *literal);

/* Returns: the decimal number that comes next, up to 2^63 − 1; 0 after a failure. */
uint64_t kz_proof_reader_number(struct kz_proof_reader *reader);

/* Read exactly SIZE bytes: in lower-case hex, 32 at most; in base64. */
void kz_proof_reader_hex(struct kz_proof_reader *reader, uint8_t *out, size_t size);
void kz_proof_reader_base64(struct kz_proof_reader *reader, uint8_t *out, size_t size);

/* Reads the rest of the line as base64, up to CAPACITY bytes. Returns: the size. */
size_t kz_proof_reader_bytes(struct kz_proof_reader *reader, uint8_t *out, size_t capacity);

/* Reads hashes, one a line, and the empty line behind them. */
void kz_proof_reader_hashes(struct kz_proof_reader *reader, struct kz_proof *out_proof);

/* Returns: the rest of the line, without its newline, which is read too; NULL after a failure. */
const char *kz_proof_reader_line(struct kz_proof_reader *reader, size_t *out_size);

#endif
