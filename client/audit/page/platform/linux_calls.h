/* SPDX-License-Identifier: Apache-2.0 */
/* Functions of Linux that the shared sources name and wasi-libc does not declare. The build
 * includes this header before each source of the module. */
#ifndef KZ_PAGE_PLATFORM_LINUX_CALLS_H
#define KZ_PAGE_PLATFORM_LINUX_CALLS_H

#include <sys/types.h>

#define GRND_NONBLOCK 1

ssize_t getrandom(void *out, size_t size, unsigned flags);

/* This has no definition, so the link fails if a command of the page can reach it. */
int syncfs(int file);

#endif
