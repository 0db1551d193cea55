/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the current thread's CPU time in windows of one second. */
#include "client/gateway/api/load_shedding.h"

#include <time.h>

static uint64_t read_clock(clockid_t clock)
{
    struct timespec now;

    (void)clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

bool kz_load_exceeds(struct kz_load *load, uint32_t budget_ms)
{
    uint64_t now_ms = read_clock(CLOCK_MONOTONIC) / 1000000;

    /* Reading the thread's CPU time needs a system call, so do it at most once per millisecond. */
    if (now_ms != load->read_ms) {
        uint64_t cpu_ns = read_clock(CLOCK_THREAD_CPUTIME_ID);
        if (now_ms - load->since_ms >= 1000) {
            load->since_ms = now_ms;
            load->since_ns = cpu_ns;
        }
        load->read_ms = now_ms;
        load->spent_ns = cpu_ns - load->since_ns;
    }
    return load->spent_ns > budget_ms * UINT64_C(1000000);
}
