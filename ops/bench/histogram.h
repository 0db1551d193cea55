/* SPDX-License-Identifier: Apache-2.0 */
/* A histogram of durations with logarithmic buckets. The width of a bucket is at most 1/128 (0.8 %)
 * of the values in it.
 *
 * Buckets 0 to 127 each hold one exact value in nanoseconds. Above that, each power of two is
 * divided into 128 buckets. If a value's highest set bit is bit P, and the next seven bits form the
 * number X, the value's bucket is (P − 7) · 128 + 128 + X.
 */
#ifndef KZ_BENCH_HISTOGRAM_H
#define KZ_BENCH_HISTOGRAM_H

#include <stdint.h>

#define HISTOGRAM_STEPS   128
#define HISTOGRAM_BUCKETS (HISTOGRAM_STEPS * 58)

struct histogram {
    uint64_t count;
    uint64_t max_ns;
    uint64_t buckets[HISTOGRAM_BUCKETS];
};

void histogram_clear(struct histogram *histogram);
void histogram_add(struct histogram *histogram, uint64_t ns);

/* Returns the quantile SHARE (from 0 to 1) in milliseconds, or 0 if the histogram is empty. The
 * result is the upper bound of the quantile's bucket, but never more than the largest value
 * added. */
double histogram_ms(const struct histogram *histogram, double share);

#endif
