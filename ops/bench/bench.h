/* SPDX-License-Identifier: Apache-2.0 */
/* The subcommands of kezek-bench. Each function runs one benchmark and returns the exit code: 0 on
 * success, or 1 after it has printed an error message to standard error. */
#ifndef KZ_BENCH_H
#define KZ_BENCH_H

#include "ops/bench/options.h"

int bench_append(const struct bench_options *options);
int bench_mix(const struct bench_options *options);
int bench_position(const struct bench_options *options);
int bench_failover(const struct bench_options *options);
int bench_replay(const struct bench_options *options);
int bench_machine(const struct bench_options *options);
int bench_morning(const struct bench_options *options);
int bench_transfers(const struct bench_options *options);
int bench_rush(const struct bench_options *options);
int bench_probe(const struct bench_options *options);
int bench_year(const struct bench_options *options);
int bench_nats(const struct bench_options *options);
int bench_valkey(const struct bench_options *options);

/* Prints "kezek-bench: " and the formatted message to standard error. Always returns 1, so that a
 * caller can write `return bench_fail(…)`. */
int bench_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
