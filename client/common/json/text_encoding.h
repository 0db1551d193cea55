/* SPDX-License-Identifier: Apache-2.0 */
/* Text files as people's programs save them: what is passed over, and what has a sentence. For all
 * who read JSON, proofs and the like. */
#ifndef KZ_JSON_TEXT_ENCODING_H
#define KZ_JSON_TEXT_ENCODING_H

#include <stddef.h>

/* Returns: the size of the byte order mark before the SIZE bytes of TEXT, as Windows writes it; 0
 * without one. */
size_t kz_text_encoding_mark_size(const char *text, size_t size);

/* Returns: why nobody can read TEXT, which was saved in another way, and how to save it; NULL when
 * nothing of that is seen. */
const char *kz_text_encoding_fault(const char *text, size_t size);

#endif
