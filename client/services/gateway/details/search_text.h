/* SPDX-License-Identifier: Apache-2.0 */
/* Folds names for searching, so that the Kazakh, Russian and Latin spellings of a name, in upper or
 * lower case, become the same text: "Ақсу", "АКСУ" and "Aqsu" all become " аксу". */
#ifndef KZ_DETAILS_SEARCH_TEXT_H
#define KZ_DETAILS_SEARCH_TEXT_H

#include <stddef.h>

/* The size of each folded letter. A digit has one byte. */
#define KZ_SEARCH_LETTER_SIZE ((size_t)2)

/* The capacity that holds the folded form of any text of SIZE bytes. */
#define KZ_SEARCH_FOLD_CAPACITY(size) (4 * (size) + 2)

/* Writes the folded words of the SIZE bytes at TEXT to OUT, each after one space, and then a NUL.
 * Punctuation separates words. Returns the size without the NUL. Characters that do not fit into
 * CAPACITY, which must be positive, are omitted. TEXT should be UTF-8, but any bytes are safe. */
size_t kz_search_fold(const char *text, size_t size, char *out, size_t capacity);

/* A part of a folded text. */
struct kz_search_span {
    const char *bytes;
    size_t size;
};

/* Moves WORD to the following word, or returns false if there is none. To begin, pass the start of
 * a folded text with the size 0. */
bool kz_search_next_word(struct kz_search_span *word);

#endif
