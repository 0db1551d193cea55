/* SPDX-License-Identifier: Apache-2.0 */
/* Stores a family in a file that only its owner can read, because it holds the family code. */
#include "family.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool family_load(const char *path, struct portal_family *out_family)
{
    FILE *file = fopen(path, "rb");

    if (file == NULL) {
        if (errno != ENOENT) fail(path, strerror(errno));
        return false;
    }
    if (fread(out_family, sizeof *out_family, 1, file) != 1 || fgetc(file) != EOF)
        fail(path, "this file was not written by `portal apply`; use a new file");
    (void)fclose(file);
    return true;
}

void family_save(const char *path, const struct portal_family *family)
{
    char temporary[PATH_MAX];

    (void)snprintf(temporary, sizeof temporary, "%s.XXXXXX", path);
    int file = mkstemp(temporary);
    if (file < 0 || write(file, family, sizeof *family) != sizeof *family || fsync(file) != 0 ||
        close(file) != 0 || rename(temporary, path) != 0)
        fail(path, strerror(errno));

    int directory = open(dirname(temporary), O_RDONLY);
    if (directory < 0 || fsync(directory) != 0 || close(directory) != 0)
        fail(path, strerror(errno));
}
