/* SPDX-License-Identifier: Apache-2.0 */
/* Creates and removes the marker file that reports a disk failure to the node's next start. */
#include "node/shell/disk/failure_marker.h"

#include "client/common/process/logger.h"
#include "log/files/directory.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME      "disk-failed"
#define FILE_MODE 0600

static void warn(const char *verb, const char *path)
{
    struct kz_error error;
    (void)kz_file_fail(verb, path, &error);
    kz_logger_write(KZ_LEVEL_WARNING, "write_failed reason=\"%s\"", error.text);
}

void kz_failure_marker_create(const char *directory)
{
    char path[KZ_PATH_SIZE];
    if (kz_path_join(directory, NAME, path, NULL) != KZ_OK) return;
    if (mknod(path, S_IFREG | FILE_MODE, 0) != 0 && errno != EEXIST) warn("create", path);
}

bool kz_failure_marker_take(const char *directory)
{
    char path[KZ_PATH_SIZE];
    if (kz_path_join(directory, NAME, path, NULL) != KZ_OK) return false;
    if (unlink(path) != 0) {
        if (errno == ENOENT) return false;
        warn("remove", path);
    }
    kz_logger_write(
        KZ_LEVEL_WARNING,
        "disk_failed_earlier hint=\"a read or write has failed: find it in the earlier lines "
        "of the log, and check the disk\"");
    return true;
}
