/* SPDX-License-Identifier: Apache-2.0 */
/* Gives a configuration file to inih, line by line. inih would cut a long line in two, and read its
 * rest as a setting. */
#ifndef KZ_BASE_INI_LINES_H
#define KZ_BASE_INI_LINES_H

#include <stdbool.h>
#include <stdio.h>

struct kz_ini_lines {
    FILE *file;
    unsigned line; /* the last that was read */
    bool too_long; /* that one; nothing is read behind it */
};

/* The reader for ini_parse_stream(), whose stream is a struct kz_ini_lines. A comment has any
 * length; another line at most SIZE − 2 bytes. */
char *kz_ini_lines_next(char *out, int size, void *stream);

#endif
