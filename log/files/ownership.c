/* SPDX-License-Identifier: Apache-2.0 */
/* Gives the files that root creates in another user's directory to that user. */
#include "log/files/ownership.h"

#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

void kz_ownership_inherit(int descriptor, const char *path)
{
    char copy[PATH_MAX];
    struct stat parent;

    if (geteuid() != 0) return;
    (void)snprintf(copy, sizeof copy, "%s", path);
    if (stat(dirname(copy), &parent) != 0) return;
    if (parent.st_uid == 0 || (parent.st_mode & S_IWOTH) != 0) return;
    if (fchown(descriptor, parent.st_uid, parent.st_gid) != 0) return;
}
