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

char *kz_ini_lines_next(char *out, int size, void *stream)
{
    struct kz_ini_lines *lines = stream;

    if (lines->too_long || fgets(out, size, lines->file) == NULL) return NULL;
    lines->line++;
    size_t length = strlen(out);
    if (length + 1 < (size_t)size || out[length - 1] == '\n') return out;
    const char first = out[strspn(out, " \t")];
    if (first != '#' && first != ';') {
        lines->too_long = true;
        return NULL;
    }
    skip_rest(lines->file);
    out[length - 1] = '\n'; /* End the truncated line, or newer inih versions read more of it. */
    return out;
}
