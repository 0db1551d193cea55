/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `probe`, which measures how other loads affect one light client. The client
 * alternates between submitting an application and querying the position of its latest application
 * with a linearizable read. It sends --rate requests per second, whether or not the earlier ones
 * have completed. */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/cluster.h"
#include "ops/bench/generators.h"
#include "ops/bench/report.h"

#include <stdlib.h>

#define SLOTS 4096 /* The maximum number of requests in flight. */

struct probe;

struct slot {
    struct probe *probe;
    uint64_t begun_ns; /* The time at which the request was sent, or 0 if the slot is free. */
    bool is_measured;
};

struct probe {
    struct kezek_connection *connection;
    uint64_t random;
    uint64_t territories;
    /* The number of the latest accepted application, or 0 if there is none yet. */
    uint64_t application;
    uint64_t failed;
    struct slot slots[SLOTS];
};

static struct histogram writes;
static struct histogram reads;

static void end(struct slot *slot, bool answered, struct histogram *latency)
{
    slot->probe->failed += !answered;
    if (slot->is_measured) histogram_add(latency, clock_now_ns() - slot->begun_ns);
    slot->begun_ns = 0;
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct slot *slot = data;
    if (outcome->code == KEZEK_OK) slot->probe->application = outcome->index;
    end(slot, outcome->code == KEZEK_OK, &writes);
}

static void on_answer(void *data, const struct kezek_answer *answer)
{
    end(data, answer->code == KEZEK_OK, &reads);
}

static void write_one(struct probe *probe, struct slot *slot)
{
    struct kz_entry entry;
    generate_application(&probe->random, probe->territories, &entry);
    cluster_submit(probe->connection, &entry, on_outcome, slot);
}

static void read_one(struct probe *probe, struct slot *slot)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_POSITIONS,
                                      .freshness = KEZEK_LINEARIZABLE,
                                      .numbers = &probe->application, .count = 1};
    struct kezek_error error;
    if (kezek_client_ask(kezek_connection_client(probe->connection), &question, on_answer, slot,
                         &error) != KEZEK_OK) {
        exit(bench_fail("%s", error.text));
    }
}

/* Sends request NUMBER, which is a write if NUMBER is even and a read if it is odd. The request
 * counts as failed if its slot is still in use, or if there is no application to read yet. */
static void send_request(struct probe *probe, uint64_t number, bool is_measured)
{
    struct slot *slot = &probe->slots[number % SLOTS];
    bool is_read = number % 2 == 1;

    if (slot->begun_ns != 0 || (is_read && probe->application == 0)) {
        probe->failed++;
        return;
    }
    *slot = (struct slot){probe, clock_now_ns(), is_measured};
    (is_read ? read_one : write_one)(probe, slot);
}

/* Runs the connection's I/O until the monotonic time NS, with a precision of one millisecond. */
static void run_until(struct probe *probe, uint64_t ns)
{
    for (uint64_t now = clock_now_ns(); now < ns; now = clock_now_ns())
        kezek_connection_turn(probe->connection, (uint32_t)((ns - now + 999999) / 1000000));
}

/* Sends requests during the warm-up and the measurement, and then waits for the last responses. */
static void run(struct probe *probe, const struct bench_options *options)
{
    send_request(probe, 0, false);
    cluster_wait(probe->connection);

    uint64_t begun = clock_now_ns();
    uint64_t warm = begun + options->warmup_ms * 1000000;
    uint64_t over = warm + options->seconds * 1000000000;
    for (uint64_t number = 0, due = begun; due < over; number++) {
        run_until(probe, due);
        send_request(probe, number, due >= warm);
        due = begun + (number + 1) * 1000000000 / options->rate;
    }
    cluster_wait(probe->connection);
}

static void report_part(json_t *report, const char *name, const struct histogram *latency)
{
    json_t *part = json_object();
    report_count(part, "count", latency->count);
    report_latency(part, latency);
    (void)json_object_set_new(report, name, part);
}

int bench_probe(const struct bench_options *options)
{
    static struct probe probe;
    probe.connection = cluster_connect(options->endpoints, NULL);
    if (probe.connection == NULL) return 1;
    probe.random = cluster_random(options->seed);
    probe.territories = options->territories;

    cluster_create_territories(probe.connection, options, &probe.random);
    json_t *report = report_create("probe");
    run(&probe, options);
    report_count(report, "rate", options->rate);
    report_part(report, "writes", &writes);
    report_part(report, "reads", &reads);
    report_count(report, "failed", probe.failed);
    kezek_disconnect(probe.connection);
    return report_print(report) == 0 && probe.failed == 0 ? 0 : 1;
}
