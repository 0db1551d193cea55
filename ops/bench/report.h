/* SPDX-License-Identifier: Apache-2.0 */
/* The report of a benchmark's results, which is one JSON object on the last line of its output. */
#ifndef KZ_BENCH_REPORT_H
#define KZ_BENCH_REPORT_H

#include "ops/bench/histogram.h"

#include <jansson.h>
#include <stdint.h>

/* Returns a new report with the benchmark's name, a description of the host, and the versions of
 * Kezek and its libraries. */
json_t *report_create(const char *benchmark);

void report_number(json_t *report, const char *name, double value);
void report_count(json_t *report, const char *name, uint64_t value);
void report_latency(json_t *report, const struct histogram *latency);

/* Prints REPORT as one line and frees it. Returns 0, or 1 if memory runs out. */
int report_print(json_t *report);

#endif
