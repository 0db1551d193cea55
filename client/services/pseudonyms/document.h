/* SPDX-License-Identifier: Apache-2.0 */
/* The canonical form of a document that identifies a child who has no identity number.
 *
 * Pseudonyms in the ledger are derived from this form, so it must never change for a text that is
 * accepted today. Its prefix ensures that it is never an identity number. */
#ifndef KZ_PSEUDONYMS_DOCUMENT_H
#define KZ_PSEUDONYMS_DOCUMENT_H

#define KZ_DOCUMENT_PREFIX         "document:"
#define KZ_DOCUMENT_CHARACTERS_MAX 60
/* The buffer size for a canonical form, including the NUL. */
#define KZ_DOCUMENT_SIZE (sizeof KZ_DOCUMENT_PREFIX + KZ_DOCUMENT_CHARACTERS_MAX * sizeof(char[2]))

/* A document has no year, so all use this line of the key file. It is the latest year that every
 * file has, because operators may have retired the lines from 50 on as years of the last century.
 */
#define KZ_DOCUMENT_KEY_YEAR 49

/* Writes the canonical form of TEXT, which is the issuing country and the number: the prefix, and
 * then its letters in upper case and its digits. Spaces and punctuation are dropped, and a Cyrillic
 * letter that looks like a Latin one becomes that letter.
 *
 * Returns false if TEXT has any other character, fewer than 5 or more than 60 letters and digits,
 * or no digit except 0. The content of OUT is then unspecified. */
bool kz_document_fold(const char *text, char out[static KZ_DOCUMENT_SIZE]);

#endif
