/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the CPU time that the event loop's thread uses in each second. When the thread is nearly
 * saturated, the gateway refuses expensive reads, so that families can still claim kindergarten
 * places. Load from other processes is not counted. */
#ifndef KZ_API_LOAD_SHEDDING_H
#define KZ_API_LOAD_SHEDDING_H

#include <stdbool.h>
#include <stdint.h>

struct kz_load {
    uint64_t since_ms; /* The monotonic time at which the current one-second window began. */
    uint64_t since_ns; /* The thread's total CPU time at the start of the window. */
    uint64_t read_ms;  /* The monotonic time at which the CPU time was last read. */
    uint64_t spent_ns; /* The CPU time used since the start of the window. */
};

/* Returns true if the thread has used more than BUDGET_MS of CPU time in the current one-second
 * window. This function also starts the next window when a second has passed, so call it for every
 * request. It is cheap. */
bool kz_load_exceeds(struct kz_load *load, uint32_t budget_ms);

#endif
