/* SPDX-License-Identifier: Apache-2.0 */
/* Allocates the blocks of LMDB's lock file in advance, and disables copy-on-write for it on
 * btrfs. */
#include "log/store/lock_file_preallocation.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#define FILE_MODE       0600
#define FILE_SIZE       8192 /* The size in bytes, enough for more than a hundred readers. */
#define STAT_BLOCK_SIZE 512

/* Turns copy-on-write off for FILE. btrfs allows that only for an empty file, so the file is
 * truncated first.
 *
 * Truncating is safe only if no other process uses the file. This function therefore takes the same
 * fcntl() lock that LMDB takes to initialize the file. mdb_env_open() later takes the lock over.
 *
 * Failures are ignored, because copy-on-write is harmless until the disk is full. The resulting
 * error is reported at that time (bus_error.h).
 */
static void disable_copy_on_write(int file)
{
    struct statfs disk;
    struct flock exclusive = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = 0, .l_len = 1};
    int flags = 0;

    if (fstatfs(file, &disk) != 0 || (unsigned)disk.f_type != BTRFS_SUPER_MAGIC) return;
    if (ioctl(file, FS_IOC_GETFLAGS, &flags) != 0 || (flags & FS_NOCOW_FL) != 0) return;
    if (fcntl(file, F_SETLK, &exclusive) != 0 || ftruncate(file, 0) != 0) return;
    /* Compression flags cannot be combined with FS_NOCOW_FL. */
    flags = (flags & ~(FS_COMPR_FL | FS_NOCOMP_FL)) | FS_NOCOW_FL;
    (void)ioctl(file, FS_IOC_SETFLAGS, &flags);
}

/* Allocates the file's blocks. Returns 0 or an errno. If the blocks are already allocated,
 * fallocate() is not called, because XFS fails that call on a full disk even if no new block is
 * needed. */
static int allocate(int file)
{
    struct stat info;
    if (fstat(file, &info) != 0) return errno;
    if (info.st_size >= FILE_SIZE && info.st_blocks >= FILE_SIZE / STAT_BLOCK_SIZE) return 0;
    return fallocate(file, 0, 0, FILE_SIZE) == 0 || errno == EOPNOTSUPP ? 0 : errno;
}

int kz_lock_file_open(const char *path, int *out_file)
{
    char name[PATH_MAX];
    (void)snprintf(name, sizeof name, "%s/lock.mdb", path);
    int file = open(name, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
    if (file < 0) return errno;

    disable_copy_on_write(file);
    int code = allocate(file);
    if (code != 0) {
        (void)close(file);
        return code;
    }
    *out_file = file;
    return 0;
}
