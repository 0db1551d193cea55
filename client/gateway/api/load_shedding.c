/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/load_shedding.h"

#include <time.h>

static uint64_t read_clock(clockid_t clock)
{
    struct timespec now;

    (void)clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

bool kz_load_is_over(struct kz_load *load, uint32_t part_ms)
{
    uint64_t now_ms = read_clock(CLOCK_MONOTONIC) / 1000000;

    if (now_ms != load->read_ms) { /* only the kernel knows a thread's time, which costs a call */
        uint64_t worked_ns = read_clock(CLOCK_THREAD_CPUTIME_ID);
        if (now_ms - load->since_ms >= 1000) {
            load->since_ms = now_ms;
            load->since_ns = worked_ns;
        }
        load->read_ms = now_ms;
        load->spent_ns = worked_ns - load->since_ns;
    }
    return load->spent_ns > part_ms * UINT64_C(1000000);
}
