/* SPDX-License-Identifier: Apache-2.0 */
/* A histogram of durations for Prometheus. It has one bucket for each fixed upper bound, and one
 * more for longer durations. */
#ifndef KZ_PROCESS_HISTOGRAM_H
#define KZ_PROCESS_HISTOGRAM_H

#include <stdint.h>
#include <stdio.h>

#define KZ_HISTOGRAM_COUNT 17

/* The inclusive upper bounds of the buckets, in microseconds. */
static const uint32_t kz_histogram_bounds_us[KZ_HISTOGRAM_COUNT] = {
    50,    100,    200,    500,    1000,    2000,    5000,    10000,   20000,
    50000, 100000, 200000, 500000, 1000000, 2000000, 5000000, 10000000};

struct kz_histogram {
    uint64_t counts[KZ_HISTOGRAM_COUNT + 1];
    uint64_t sum_ns;
};

static inline void kz_histogram_add(struct kz_histogram *histogram, uint64_t ns)
{
    unsigned i = 0;
    while (i < KZ_HISTOGRAM_COUNT && ns > kz_histogram_bounds_us[i] * 1000ull)
        i++;
    histogram->counts[i]++;
    histogram->sum_ns += ns;
}

/* Writes the samples of the metric NAME, without its HELP and TYPE lines. LABEL is empty, or has
 * the form `name="value"`. */
void kz_histogram_write(const struct kz_histogram *histogram, const char *name, const char *label,
                        FILE *out);

#endif
