/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `machine`, which runs the state machine on one core without a cluster. It measures
 * how many entries are decoded and applied per second, the time of a position query, and the memory
 * use. The time to generate the entries is not included. */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/execute.h"
#include "ops/bench/generators.h"
#include "ops/bench/machine_workload.h"
#include "ops/bench/report.h"
#include "statemachine/base/arena.h"

#include <stdlib.h>

#define QUERY_COUNT 1000000

struct measurement {
    struct kz_machine *machine;
    struct workload workload;
    struct chunk chunk;
    uint64_t entries, refused;
    uint64_t wall_ns, cpu_ns;
    /* The state machine's metrics just after the queues were filled, before any other entry. */
    struct kz_machine_metrics filled;
    double fill_per_second;
};

/* Applies the current chunk and adds up the time that this takes. Returns false if an entry is
 * malformed or cannot be applied. */
static bool apply_chunk(struct measurement *measurement)
{
    const struct chunk *chunk = &measurement->chunk;
    uint8_t results[CHUNK_ENTRIES_MAX];
    const uint8_t *records[CHUNK_ENTRIES_MAX];
    uint64_t first = kz_machine_applied(measurement->machine) + 1;
    bool done = true;

    for (uint32_t i = 0; i < chunk->count; i++)
        records[i] = chunk->records[i];
    uint64_t cpu = clock_thread_ns();
    uint64_t begun = clock_now_ns();
    for (uint32_t i = 0; done && i < chunk->count; i += EXECUTE_MAX) {
        uint32_t count = chunk->count - i < EXECUTE_MAX ? chunk->count - i : EXECUTE_MAX;
        done =
            execute_group(measurement->machine, records + i, chunk->sizes + i, count, results + i);
    }
    measurement->wall_ns += clock_now_ns() - begun;
    measurement->cpu_ns += clock_thread_ns() - cpu;
    measurement->entries += chunk->count;
    for (uint32_t i = 0; done && i < chunk->count; i++) {
        measurement->refused += results[i] != KZ_RESULT_OK;
        workload_update(&measurement->workload, chunk, i, first + i, results[i]);
    }
    return done;
}

static void reset_counters(struct measurement *measurement)
{
    measurement->entries = measurement->refused = measurement->wall_ns = measurement->cpu_ns = 0;
    measurement->workload.due_ns = 0;
}

static bool create_and_fill(struct measurement *measurement, uint64_t waiting)
{
    for (uint32_t number = 1;
         workload_create_territory(&measurement->workload, number, &measurement->chunk); number++)
        if (!apply_chunk(measurement)) return false;
    reset_counters(measurement);
    while (measurement->entries < waiting) {
        workload_fill(&measurement->workload, &measurement->chunk);
        if (!apply_chunk(measurement)) return false;
    }
    return true;
}

static bool run_mix(struct measurement *measurement, uint64_t entries)
{
    while (measurement->entries < entries) {
        workload_generate(&measurement->workload, measurement->machine, &measurement->chunk);
        if (!apply_chunk(measurement)) return false;
    }
    return true;
}

/* Returns the mean CPU time, in nanoseconds, to look up an application and its position. */
static double time_positions(struct measurement *measurement)
{
    const struct group *waiting = &measurement->workload.waiting;
    struct kz_application_view view;
    uint64_t begun = clock_thread_ns();

    for (unsigned i = 0; i < QUERY_COUNT; i++) {
        uint32_t slot = random_below(&measurement->workload.random, waiting->count);
        (void)kz_machine_application(measurement->machine, waiting->people[slot].number, &view);
    }
    return (double)(clock_thread_ns() - begun) / QUERY_COUNT;
}

static double per_second(uint64_t count, uint64_t ns)
{
    return ns == 0 ? 0 : (double)count * 1e9 / (double)ns;
}

static int print(struct measurement *measurement)
{
    struct kz_machine_metrics metrics;
    json_t *report = report_create("machine");

    kz_machine_metrics(measurement->machine, &metrics);
    report_number(report, "entries_per_second",
                  per_second(measurement->entries, measurement->cpu_ns));
    report_number(report, "entries_per_wall_second",
                  per_second(measurement->entries, measurement->wall_ns));
    report_number(report, "cpu_us_per_entry",
                  (double)measurement->cpu_ns / 1e3 / (double)measurement->entries);
    report_number(report, "fill_entries_per_second", measurement->fill_per_second);
    report_count(report, "entries", measurement->entries);
    report_count(report, "refused", measurement->refused);
    report_number(report, "due_cpu_seconds", (double)measurement->workload.due_ns / 1e9);
    report_number(report, "position_ns", time_positions(measurement));
    report_count(report, "waiting", metrics.waiting);
    report_count(report, "applications", metrics.applications);
    report_count(report, "requests", metrics.requests);
    report_count(report, "machine_bytes", metrics.bytes);
    report_number(report, "bytes_per_waiting_application",
                  (double)measurement->filled.application_bytes /
                      (double)measurement->filled.waiting);
    report_number(report, "bytes_per_request",
                  (double)metrics.request_bytes / (double)metrics.requests);
    return report_print(report);
}

int bench_machine(const struct bench_options *options)
{
    struct measurement *measurement = calloc(1, sizeof *measurement);
    struct kz_arena *arena = kz_arena_create();
    if (measurement == NULL) return bench_fail("out of memory");

    workload_init(&measurement->workload, options->seed, options->territories, options->waiting);
    measurement->machine = kz_machine_create(&arena->allocator, options->seed);
    bool done = create_and_fill(measurement, options->waiting);
    measurement->fill_per_second = per_second(measurement->entries, measurement->cpu_ns);
    kz_machine_metrics(measurement->machine, &measurement->filled);
    reset_counters(measurement);
    done = done && run_mix(measurement, options->entries);

    int code = done ? print(measurement)
                    : bench_fail("the state machine stopped after entry %llu",
                                 (unsigned long long)kz_machine_applied(measurement->machine));
    kz_machine_destroy(measurement->machine);
    kz_arena_destroy(arena);
    workload_finish(&measurement->workload);
    free(measurement);
    return code;
}
