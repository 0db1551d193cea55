/* SPDX-License-Identifier: Apache-2.0 */
#include "log/backup/file_owner.h"

#include "log/files/directory.h"
#include "statemachine/base/assert.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

enum kz_status kz_file_owner_become(const char *directory, struct kz_error *error)
{
    struct stat owned;
    if (getuid() != 0) return KZ_OK;
    if (stat(directory, &owned) != 0)
        return errno == ENOENT ? KZ_OK : kz_file_fail("read", directory, error);
    /* A container may not know that user. Then root's files are as good as any. */
    if (setegid(owned.st_gid) == 0 && seteuid(owned.st_uid) != 0) kz_file_owner_end();
    return KZ_OK;
}

void kz_file_owner_end(void)
{
    if (getuid() != 0) return;
    int failed = seteuid(0);
    if (failed == 0) failed = setegid(getgid());
    KZ_ASSERT(failed == 0);
}
