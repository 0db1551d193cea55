/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies a ledger's LMDB file by its device, inode and creation time, using statx(). */
#include "client/replay/history/ledger_binding.h"

#include "log/files/directory.h"

#include <fcntl.h>
#include <sys/stat.h>

enum kz_status kz_ledger_binding_read(const char *data, struct kz_ledger_binding *out,
                                      struct kz_error *error)
{
    struct statx file;
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(data, "ledger/data.mdb", path, error);
    if (status != KZ_OK) return status;
    if (statx(AT_FDCWD, path, 0, STATX_INO | STATX_BTIME, &file) != 0)
        return kz_file_fail("read", path, error);
    *out = (struct kz_ledger_binding){.device =
                                          (uint64_t)file.stx_dev_major << 32 | file.stx_dev_minor,
                                      .inode = file.stx_ino,
                                      .created_s = file.stx_btime.tv_sec,
                                      .created_ns = file.stx_btime.tv_nsec};
    return KZ_OK;
}
