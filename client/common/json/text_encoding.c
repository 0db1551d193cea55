/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes byte order marks, UTF-16, workbooks and legacy encodings. */
#include "client/common/json/text_encoding.h"

#include "statemachine/base/utf8.h"

#include <string.h>

static bool begins(const char *text, size_t size, const char *with, size_t with_size)
{
    return size >= with_size && memcmp(text, with, with_size) == 0;
}

size_t kz_text_encoding_bom_size(const char *text, size_t size)
{
    return begins(text, size, "\xef\xbb\xbf", 3) ? 3 : 0;
}

const char *kz_text_encoding_fault(const char *text, size_t size)
{
    /* UTF-16 starts with its own byte order mark, or has a zero byte next to each Latin letter. */
    if (begins(text, size, "\xff\xfe", 2) || begins(text, size, "\xfe\xff", 2) ||
        (size >= 2 && (text[0] == '\0') != (text[1] == '\0')))
        return "it is saved as UTF-16; save it again as UTF-8";
    if (begins(text, size, "PK\x03\x04", 4) || begins(text, size, "\xd0\xcf\x11\xe0", 4))
        return "it is a workbook or an archive, not a text file";
    /* An editor would destroy a binary file, so the advice to save it again must not be given. */
    size_t bom_size = kz_text_encoding_bom_size(text, size);
    if (begins(text + bom_size, size - bom_size, "KEZEKLGR", 8))
        return "it is a ledger file, not a text file";
    if (!kz_utf8_is_text(text, size))
        return "it is saved in an encoding like windows-1251; save it again as UTF-8";
    return NULL;
}
