/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a whole input file that the command line names. */
#include "client/cli/cli.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

int kz_cli_read_file(const char *path, size_t capacity, char *out, size_t *out_size)
{
    FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
    if (file == NULL) return kz_cli_fail(EXIT_USAGE, "cannot open %s: %s", path, strerror(errno));

    size_t size = fread(out, 1, capacity, file);
    int failure = ferror(file) != 0 ? errno : 0;
    if (file != stdin) (void)fclose(file);
    if (failure != 0) return kz_cli_fail(EXIT_USAGE, "cannot read %s: %s", path, strerror(failure));
    *out_size = size;
    return EXIT_OK;
}
