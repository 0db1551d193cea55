/* SPDX-License-Identifier: Apache-2.0 */
/* A library for LD_PRELOAD that lets a test skip time. It adds an offset to the monotonic clock,
 * from which the gateway extrapolates the cluster's time. The file KZ_TIME_SKIP holds that offset
 * in seconds as a native 64-bit integer, which the test may increase at any moment. */
#include <dlfcn.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *offset_s;
static int (*next_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void map_offset(void)
{
    const char *path = getenv("KZ_TIME_SKIP");
    int file = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);

    offset_s = mmap(NULL, sizeof *offset_s, PROT_READ, MAP_SHARED, file, 0);
    if (offset_s == MAP_FAILED) abort();
    (void)close(file);
}

int clock_gettime(clockid_t clock, struct timespec *out_time)
{
    /* A sanitizer's runtime may read the clock before the constructor has run. */
    if (next_clock_gettime == NULL)
        next_clock_gettime =
            (int (*)(clockid_t, struct timespec *))(uintptr_t)dlsym(RTLD_NEXT, "clock_gettime");
    int result = next_clock_gettime(clock, out_time);
    bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE;

    if (result == 0 && is_monotonic && offset_s != NULL) out_time->tv_sec += *offset_s;
    return result;
}
