/* SPDX-License-Identifier: Apache-2.0 */
/* Validates that a text file is UTF-8. Other encodings are refused without a guess at them. */
#ifndef KZ_JSON_TEXT_ENCODING_H
#define KZ_JSON_TEXT_ENCODING_H

#include <stddef.h>

/* The advice has a condition, because an editor would destroy a binary file, such as a ledger. */
#define KZ_TEXT_ENCODING_FAULT \
    "this is not UTF-8 text; if it is a text file, save it again as UTF-8"

/* Each member counts from 1. */
struct kz_text_location {
    int line;
    int column;
    int byte;
};

/* Returns the size of the UTF-8 byte order mark at the start of TEXT, or 0 if there is none.
 * Windows programs often write such a mark. */
size_t kz_text_encoding_bom_size(const char *text, size_t size);

/* Returns true if TEXT is UTF-8 without a NUL. Otherwise OUT_FAULT is its first invalid byte. */
bool kz_text_encoding_check(const char *text, size_t size, struct kz_text_location *out_fault);

#endif
