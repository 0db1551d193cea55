/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the loop thread how long another thread has been in its current disk operation. */
#ifndef KZ_DISK_OPERATION_TIMER_H
#define KZ_DISK_OPERATION_TIMER_H

#include "node/core/core.h"

#include <stdatomic.h>
#include <uv.h>

struct kz_operation_timer {
    _Atomic uint64_t begun_ns; /* This is 0 between operations. */
};

static inline void kz_operation_begin(struct kz_operation_timer *timer)
{
    timer->begun_ns = uv_hrtime();
}

/* Returns the duration of the operation in nanoseconds. */
static inline uint64_t kz_operation_end(struct kz_operation_timer *timer)
{
    return uv_hrtime() - atomic_exchange(&timer->begun_ns, 0);
}

static inline uint32_t kz_operation_ms(uint64_t duration_ns)
{
    return duration_ns / 1000000 < UINT32_MAX ? (uint32_t)(duration_ns / 1000000) : UINT32_MAX;
}

/* Records the current operation of TIMER in TIMING, if it is older than the one that is there. */
static inline void kz_operation_report(const struct kz_operation_timer *timer,
                                       enum kz_disk_operation operation,
                                       struct kz_disk_timing *timing)
{
    uint64_t begun_ns = timer->begun_ns;
    uint32_t waited_ms = begun_ns == 0 ? 0 : kz_operation_ms(uv_hrtime() - begun_ns);
    if (waited_ms <= timing->waited_ms) return;
    timing->waited_ms = waited_ms;
    timing->operation = operation;
}

#endif
