/* SPDX-License-Identifier: Apache-2.0 */
/* A line reader for the inih library. It detects lines that do not fit into inih's buffer, which
 * inih would split in two, reading the second half as another setting. */
#ifndef KZ_PROCESS_INI_LINES_H
#define KZ_PROCESS_INI_LINES_H

#include <stdio.h>

struct kz_ini_lines {
    FILE *file;
    unsigned line; /* The number of the line that was read last. */
    bool too_long; /* True if that line was too long. Nothing is read after it. */
    bool is_utf16; /* True if the file is in UTF-16. Nothing is read from it. */
};

/* Reads the next line for ini_parse_stream(). STREAM is a struct kz_ini_lines. A comment line may
 * have any length. Any other line may have at most SIZE − 2 bytes. The indentation of a
 * setting or a section is removed, because inih would take it for a continuation of the previous
 * value. */
char *kz_ini_lines_next(char *out, int size, void *stream);

#endif
