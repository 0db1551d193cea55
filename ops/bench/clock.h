/* SPDX-License-Identifier: Apache-2.0 */
/* The clocks that the benchmarks use. All values are in nanoseconds. */
#ifndef KZ_BENCH_CLOCK_H
#define KZ_BENCH_CLOCK_H

#include <stdint.h>
#include <time.h>

static inline uint64_t clock_read(clockid_t clock)
{
    struct timespec now;
    (void)clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

/* Returns the monotonic time, which is counted from an arbitrary starting point. */
static inline uint64_t clock_now_ns(void)
{
    return clock_read(CLOCK_MONOTONIC);
}

/* These two functions return the CPU time that the process or the calling thread has used. */
static inline uint64_t clock_process_ns(void)
{
    return clock_read(CLOCK_PROCESS_CPUTIME_ID);
}

static inline uint64_t clock_thread_ns(void)
{
    return clock_read(CLOCK_THREAD_CPUTIME_ID);
}

#endif
