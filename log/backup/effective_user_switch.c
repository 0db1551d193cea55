/* SPDX-License-Identifier: Apache-2.0 */
/* Switches the effective user and group between root and the owner of a directory. */
#include "log/backup/effective_user_switch.h"

#include "log/files/directory.h"
#include "statemachine/base/assert.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

enum kz_status kz_effective_user_become_owner(const char *directory, struct kz_error *error)
{
    struct stat info;
    if (getuid() != 0) return KZ_OK;
    if (stat(directory, &info) != 0)
        return errno == ENOENT ? KZ_OK : kz_file_fail("read", directory, error);
    /* The switch can fail in a container in which the directory's owner has no user id. The failure
     * is ignored, and new files then belong to root. */
    if (setegid(info.st_gid) == 0 && seteuid(info.st_uid) != 0) kz_effective_user_restore();
    return KZ_OK;
}

void kz_effective_user_restore(void)
{
    if (getuid() != 0) return;
    int failed = seteuid(0);
    if (failed == 0) failed = setegid(getgid());
    KZ_ASSERT(failed == 0);
}
