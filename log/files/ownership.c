/* SPDX-License-Identifier: Apache-2.0 */
/* Gives the files that root creates in another user's directory to that user. */
#include "log/files/ownership.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns true if a new file at PATH should get the owner of its directory, which is OUT_PARENT. */
static bool find_owner(const char *path, struct stat *out_parent)
{
    char copy[PATH_MAX];

    if (geteuid() != 0) return false;
    (void)snprintf(copy, sizeof copy, "%s", path);
    if (stat(dirname(copy), out_parent) != 0) return false;
    return out_parent->st_uid != 0 && (out_parent->st_mode & S_IWOTH) == 0;
}

void kz_ownership_inherit(int descriptor, const char *path)
{
    struct stat parent;

    if (!find_owner(path, &parent)) return;
    int ignored = fchown(descriptor, parent.st_uid, parent.st_gid);
    (void)ignored;
}

void kz_ownership_inherit_directory(const char *path)
{
    struct stat parent;

    if (!find_owner(path, &parent)) return;
    /* The parent's owner could have replaced the directory with a link to one of root's. */
    int directory = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (directory < 0) return;
    kz_ownership_inherit(directory, path);
    (void)close(directory);
}
