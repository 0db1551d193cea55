/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the encoding problems of text files that were saved by editors and spreadsheets. The
 * readers of JSON files, proofs and similar input use it. */
#ifndef KZ_JSON_TEXT_ENCODING_H
#define KZ_JSON_TEXT_ENCODING_H

#include <stddef.h>

/* Returns the size of the UTF-8 byte order mark at the start of TEXT, or 0 if there is none.
 * Windows programs often write such a mark. */
size_t kz_text_encoding_bom_size(const char *text, size_t size);

/* If TEXT is not UTF-8, returns a message that says what format it appears to have and how to fix
 * it. Otherwise returns NULL. */
const char *kz_text_encoding_fault(const char *text, size_t size);

#endif
