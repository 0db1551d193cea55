/* SPDX-License-Identifier: Apache-2.0 */
/* How much this thread works. When little of its time is left, what takes long gives way to claims.
 * Other programs do not count. */
#ifndef KZ_API_LOAD_SHEDDING_H
#define KZ_API_LOAD_SHEDDING_H

#include <stdbool.h>
#include <stdint.h>

struct kz_load {
    uint64_t since_ms; /* when this second began */
    uint64_t since_ns; /* how long the thread had worked then, … */
    uint64_t read_ms;  /* … and when it was asked last */
    uint64_t spent_ns; /* since then */
};

/* Returns: whether the thread worked more than PART_MS of this second. Costs little, so it is to be
 * asked for each request: that keeps the second's beginning right. */
bool kz_load_is_over(struct kz_load *load, uint32_t part_ms);

#endif
