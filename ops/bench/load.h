/* SPDX-License-Identifier: Apache-2.0 */
/* A single-threaded, closed-loop load generator. Each connection has a fixed number of slots, and
 * each slot sends its next request when it receives a response. The measurement starts after a
 * warm-up and lasts for a fixed time. The generator then waits for the requests that are still in
 * flight. Their results are counted, but they do not affect throughput or latency.
 *
 * Latency is measured from the call into libkezek to the callback, so it includes any time that a
 * request waits in the library for a leader. A closed loop sends fewer requests while the cluster
 * is slow, so the percentiles understate stalls. `longest_gap_ms` in the report shows them.
 */
#ifndef KZ_BENCH_LOAD_H
#define KZ_BENCH_LOAD_H

#include "ops/bench/histogram.h"
#include "ops/bench/options.h"
#include "statemachine/record/record.h"

#include <jansson.h>
#include <kezek/kezek_client.h>
#include <stdint.h>

#define LOAD_GAPS_MAX 64

struct load_connection;

/* A slot for one request in flight. The members after `begun_ns` start as zero, and hold the
 * benchmark's own state for this slot. */
struct load_slot {
    struct load_connection *connection;
    uint64_t begun_ns;
    uint64_t application;
    uint32_t territory;
    uint16_t birth_year;
    uint8_t kind;
    uint8_t type; /* The type of the entry that is in flight. */
    uint8_t next; /* The type of the slot's next entry, or 0 if it is not decided yet. */
};

struct load_work {
    void *data;
    /* Sends the slot's next request, by calling load_submit() or load_query() exactly once. */
    void (*begin)(void *data, struct load_slot *slot);
    /* Receives the outcome of each command. May be NULL. */
    void (*on_result)(void *data, struct load_slot *slot, const struct kezek_outcome *outcome);
    uint32_t units; /* The number of entries or reads that one response counts as. */
    /* If true, the connections are spread over the endpoints and do not follow the leader. */
    bool any_node;
};

void load_submit(struct load_slot *slot, const struct kz_entry *entry);
void load_query(struct load_slot *slot, const struct kezek_question *question);

struct load_gap {
    double at_ms; /* The start of the gap, counted from the start of the measurement. */
    double ms;
};

struct load_result {
    struct histogram latency;
    uint64_t units;   /* The number of entries or reads completed during the measurement. */
    uint64_t refused; /* The number of refused commands in the whole run, including the warm-up. */
    /* The number of requests in the whole run that ended with an error or got no response. */
    uint64_t failed;
    uint64_t accepted; /* The number of successful commands and queries in the whole run. */
    uint64_t ns;       /* The duration of the measurement. */
    uint64_t client_cpu_ns;
    uint64_t longest_gap_ns;
    /* The number of valid elements in `gaps`, which holds the first LOAD_GAPS_MAX periods of 50 ms
     * or more without a response. */
    uint32_t gap_count;
    struct load_gap gaps[LOAD_GAPS_MAX];
    char first_failure[160];
};

/* Runs WORK, and adds the results that all loads share to REPORT: latency, gaps and CPU time.
 * Returns false if the connections cannot be set up. Requests that fail cause an error message and
 * are counted in OUT_RESULT, but the function still returns true. */
bool load_run(const struct bench_options *options, const struct load_work *work, json_t *report,
              struct load_result *out_result);

/* Returns the throughput in entries or reads per second, or 0 if nothing was measured. */
double load_rate(const struct load_result *result);

#endif
