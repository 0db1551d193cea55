/* SPDX-License-Identifier: Apache-2.0 */
/* Loops around pread() and pwrite() that continue after a signal or a short transfer. */
#include "log/files/file_io.h"

#include "log/files/directory.h"

#include <errno.h>
#include <stdint.h>
#include <unistd.h>

enum kz_status kz_file_read_at(int file, const char *path, size_t offset, size_t size, void *out,
                               size_t *out_size, struct kz_error *error)
{
    size_t done = 0;
    while (done < size) {
        ssize_t count = pread(file, (uint8_t *)out + done, size - done, (off_t)(offset + done));
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return kz_file_fail("read", path, error);
        if (count == 0) break;
        done += (size_t)count;
    }
    *out_size = done;
    return KZ_OK;
}

enum kz_status kz_file_write_at(int file, const char *path, size_t offset, const void *bytes,
                                size_t size, struct kz_error *error)
{
    size_t done = 0;
    while (done < size) {
        ssize_t count =
            pwrite(file, (const uint8_t *)bytes + done, size - done, (off_t)(offset + done));
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return kz_file_fail("write", path, error);
        done += (size_t)count;
    }
    return KZ_OK;
}
