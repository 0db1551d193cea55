/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a small text file that somebody saved, such as a proof or a witnessed note. */
#ifndef KZ_AUDIT_VERIFICATION_SAVED_TEXT_H
#define KZ_AUDIT_VERIFICATION_SAVED_TEXT_H

#include "client/replay/proof/proof_text.h"

struct kz_saved_text {
    /* The text without a byte order mark, and without white space at the ends of lines and of the
     * file. It ends with one newline, which the file need not have. */
    char bytes[KZ_PROOF_TEXT_SIZE + 1];
    size_t size;
    bool is_cut; /* True if the file is larger than KZ_PROOF_TEXT_SIZE, and the rest is omitted. */
};

/* Reads the file PATH. Errors, whose messages name the file: KZ_USAGE if the path or the encoding
 * is wrong, KZ_IO, KZ_CORRUPT if the file is empty. */
enum kz_status kz_saved_text_read(const char *path, struct kz_saved_text *out_text,
                                  struct kz_error *error);

#endif
