/* SPDX-License-Identifier: Apache-2.0 */
/* Positional reads and writes that transfer all bytes or fail. They continue after a signal or a
 * short transfer, and they never report an error as the end of the file. PATH is used in messages
 * only. */
#ifndef KZ_FILES_FILE_IO_H
#define KZ_FILES_FILE_IO_H

#include "statemachine/base/status.h"

#include <stddef.h>

/* Reads SIZE bytes at OFFSET into OUT. OUT_SIZE receives the number of bytes read, which is less
 * than SIZE only if the file ends earlier. Errors: KZ_IO. */
enum kz_status kz_file_read_at(int file, const char *path, size_t offset, size_t size, void *out,
                               size_t *out_size, struct kz_error *error);

/* Writes SIZE bytes at OFFSET, without a sync. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_file_write_at(int file, const char *path, size_t offset, const void *bytes,
                                size_t size, struct kz_error *error);

#endif
