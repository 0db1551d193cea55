/* SPDX-License-Identifier: Apache-2.0 */
/* Random bytes and anonymous mappings for WASI. Files cannot be mapped or locked. */
#include "client/audit/page/platform/linux_calls.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

ssize_t getrandom(void *out, size_t size, unsigned flags)
{
    (void)flags;
    return getentropy(out, size) == 0 ? (ssize_t)size : -1;
}

void *mmap(void *address, size_t size, int protection, int flags, int file, off_t offset)
{
    (void)protection, (void)file, (void)offset;
    errno = ENOTSUP;
    void *memory = address == NULL && (flags & MAP_ANONYMOUS) != 0 ? calloc(1, size) : NULL;
    return memory == NULL ? MAP_FAILED : memory;
}

/* Only a whole mapping can be released. */
int munmap(void *address, size_t size)
{
    (void)size;
    free(address);
    return 0;
}

int madvise(void *address, size_t size, int advice)
{
    (void)address, (void)size, (void)advice;
    return 0;
}

int flock(int file, int operation)
{
    (void)file, (void)operation;
    errno = ENOLCK;
    return -1;
}
