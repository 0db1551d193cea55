/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a histogram in the text format of Prometheus. */
#include "client/common/process/histogram.h"

#include <inttypes.h>

void kz_histogram_write(const struct kz_histogram *histogram, const char *name, const char *label,
                        FILE *out)
{
    const char *comma = label[0] == '\0' ? "" : ",";
    const char *open = label[0] == '\0' ? "" : "{";
    const char *close = label[0] == '\0' ? "" : "}";
    uint64_t count = 0;

    for (unsigned i = 0; i < KZ_HISTOGRAM_COUNT; i++) {
        count += histogram->counts[i];
        (void)fprintf(out, "%s_bucket{%s%sle=\"%g\"} %" PRIu64 "\n", name, label, comma,
                      kz_histogram_bounds_us[i] / 1e6, count);
    }
    count += histogram->counts[KZ_HISTOGRAM_COUNT];
    (void)fprintf(out, "%s_bucket{%s%sle=\"+Inf\"} %" PRIu64 "\n", name, label, comma, count);
    (void)fprintf(out, "%s_sum%s%s%s %.9f\n", name, open, label, close,
                  (double)histogram->sum_ns / 1e9);
    (void)fprintf(out, "%s_count%s%s%s %" PRIu64 "\n", name, open, label, close, count);
}
