/* SPDX-License-Identifier: Apache-2.0 */
/* Reading and normalization of saved text files. */
#include "client/audit/verification/saved_text.h"

#include "client/common/json/text_encoding.h"
#include "log/files/directory.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static bool is_space(char letter)
{
    return letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n';
}

/* Undoes the changes that an editor or a mail program may have made to TEXT. It removes a byte
 * order mark and the white space at the end of each line and of the text, including the final
 * newline. Returns the new size. */
static size_t normalize(char *text, size_t size)
{
    size_t length = 0;
    for (size_t i = kz_text_encoding_bom_size(text, size); i < size; i++) {
        if (text[i] != '\n') {
            text[length++] = text[i];
            continue;
        }
        while (length > 0 && text[length - 1] != '\n' && is_space(text[length - 1]))
            length--;
        text[length++] = '\n';
    }
    while (length > 0 && is_space(text[length - 1]))
        length--;
    return length;
}

enum kz_status kz_saved_text_read(const char *path, struct kz_saved_text *out_text,
                                  struct kz_error *error)
{
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return kz_error_set(error, kz_file_classify(errno), "cannot open %s: %s", path,
                            strerror(errno));

    size_t size = fread(out_text->bytes, 1, sizeof out_text->bytes, file);
    bool failed = ferror(file) != 0;
    int code = errno;
    (void)fclose(file);
    if (failed)
        return kz_error_set(error, kz_file_classify(code), "cannot read %s: %s", path,
                            strerror(code));
    out_text->is_cut = size > KZ_PROOF_TEXT_SIZE;
    if (out_text->is_cut) size = KZ_PROOF_TEXT_SIZE;
    struct kz_text_location fault;
    if (!kz_text_encoding_check(out_text->bytes, size, &fault))
        return kz_error_set(error, KZ_USAGE, "%s:%d: " KZ_TEXT_ENCODING_FAULT, path, fault.line);
    size = normalize(out_text->bytes, size);
    if (size == 0) return kz_error_set(error, KZ_CORRUPT, "%s is empty", path);
    out_text->bytes[size] = '\n';
    out_text->size = size + 1;
    return KZ_OK;
}
