/* SPDX-License-Identifier: Apache-2.0 */
/* The entry point of kezek-bench, with the table of its benchmarks. Each benchmark prints its
 * results as one JSON object on the last line of its output. */
#include "log/files/standard_streams.h"
#include "ops/bench/bench.h"

#include <kezek/kezek_client.h>
#include <stdio.h>
#include <string.h>

struct benchmark {
    const char *name;
    const char *help;
    enum bench_command command;
    int (*run)(const struct bench_options *options);
};

static const struct benchmark benchmarks[] = {
    {"append", "Submit new applications as fast as the cluster acknowledges them", BENCH_APPEND,
     bench_append},
    {"mix", "Submit a realistic mix of applications, changes, claims, enrolments and vacancies",
     BENCH_MIX, bench_mix},
    {"position", "Query positions, with local or linearizable reads", BENCH_POSITION,
     bench_position},
    {"failover", "Run append, to measure the gaps between responses while you kill the leader",
     BENCH_FAILOVER, bench_failover},
    {"rush", "Let many families claim open places at the same time, through one client", BENCH_RUSH,
     bench_rush},
    {"probe", "Measure the latency of one client at a low, fixed rate while other loads run",
     BENCH_PROBE, bench_probe},
    {"replay", "Verify a ledger's checksums and results offline", BENCH_REPLAY, bench_replay},
    {"machine", "Run the state machine on one core, without a cluster", BENCH_MACHINE,
     bench_machine},
    {"morning", "Measure how long the state machine takes to assign a city's places by wishes",
     BENCH_MORNING, bench_morning},
    {"transfers",
     "Measure what wishes and transfers cost the state machine when many children move",
     BENCH_TRANSFERS, bench_transfers},
    {"year", "Simulate a year of one queue with and without wishes, and compare the outcomes",
     BENCH_YEAR, bench_year},
    {"nats", "Publish messages to the NATS stream \"bench\", for a comparison", BENCH_NATS,
     bench_nats},
    {"valkey", "Append to the Valkey list \"bench\" with WAITAOF, for a comparison", BENCH_VALKEY,
     bench_valkey},
};

#define BENCHMARK_COUNT (sizeof benchmarks / sizeof benchmarks[0])

static void print_help(FILE *out)
{
    (void)fputs(
        "kezek-bench: performance benchmarks for Kezek\n\nusage: kezek-bench BENCHMARK [--OPTION "
        "VALUE]…\n\n",
        out);
    for (size_t i = 0; i < BENCHMARK_COUNT; i++) {
        (void)fprintf(out, "%s: %s\n", benchmarks[i].name, benchmarks[i].help);
        bench_options_print(benchmarks[i].command, out);
    }
    (void)fputs(
        "\nThe loads append, mix, position, failover, nats and valkey are closed loops: each "
        "connection\nkeeps --outstanding requests in flight. Only probe sends requests at a fixed "
        "rate.\nThe last line of a benchmark's output is a JSON object with its results.\n",
        out);
}

static int run(int argc, char **argv)
{
    if (argc < 2) {
        print_help(stderr);
        return 2;
    }
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "help") == 0) {
        print_help(stdout);
        return 0;
    }
    if (strcmp(argv[1], "--version") == 0) {
        (void)printf("kezek-bench %s\n", kezek_version());
        return 0;
    }
    for (size_t i = 0; i < BENCHMARK_COUNT; i++) {
        struct bench_options options;
        if (strcmp(argv[1], benchmarks[i].name) != 0) continue;
        if (argc == 3 && strcmp(argv[2], "--help") == 0) {
            (void)printf("usage: kezek-bench %s [OPTIONS]\n\n%s.\n\noptions:\n", benchmarks[i].name,
                         benchmarks[i].help);
            bench_options_print(benchmarks[i].command, stdout);
            return 0;
        }
        if (!bench_options_read(&options, benchmarks[i].command, argc - 2, argv + 2)) return 2;
        return benchmarks[i].run(&options);
    }
    (void)bench_fail("unknown benchmark \"%s\"; see kezek-bench --help", argv[1]);
    return 2;
}

int main(int argc, char **argv)
{
    kz_streams_ensure_open();
    return kz_streams_finish("kezek-bench", run(argc, argv));
}
