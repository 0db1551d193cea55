/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the lines of a configuration file. A comment that is too long for the line buffer is
 * truncated. Any other line that is too long stops the reading. */
#include "client/common/process/ini_lines.h"

#include <string.h>

static void skip_rest(FILE *file)
{
    int byte;
    do {
        byte = getc(file);
    } while (byte != EOF && byte != '\n');
}

/* Returns true if the first line, TEXT, has the byte order mark or the zero bytes of UTF-16. */
static bool is_utf16(const char *text)
{
    return text[0] == '\0' || text[0] == '\xfe' || text[0] == '\xff' ||
           (text[0] != '\n' && text[1] == '\0' && text[2] != '\0');
}

/* Returns true if TEXT begins a section, or begins with a key and "=". */
static bool is_statement(const char *text)
{
    size_t size = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return *text == '[' || (size > 0 && text[size + strspn(text + size, " \t")] == '=');
}

char *kz_ini_lines_next(char *out, int size, void *stream)
{
    struct kz_ini_lines *lines = stream;

    memset(out, 0, (size_t)size);
    if (lines->too_long || fgets(out, size, lines->file) == NULL) return NULL;
    lines->line++;
    lines->is_utf16 = lines->line == 1 && is_utf16(out);
    if (lines->is_utf16) return NULL;

    size_t length = strlen(out);
    bool has_mark = lines->line == 1 && strncmp(out, "\xef\xbb\xbf", 3) == 0;
    const char *text = has_mark ? out + 3 : out;
    text += strspn(text, " \t");
    if (length + 1 < (size_t)size || out[length - 1] == '\n')
        return is_statement(text) ? memmove(out, text, strlen(text) + 1) : out;
    if (*text != '#' && *text != ';') {
        lines->too_long = true;
        return NULL;
    }
    skip_rest(lines->file);
    out[length - 1] = '\n'; /* End the truncated line, or newer inih versions read more of it. */
    return out;
}
