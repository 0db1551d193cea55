/* SPDX-License-Identifier: Apache-2.0 */
/* The command-line options of kezek-bench. */
#ifndef KZ_BENCH_OPTIONS_H
#define KZ_BENCH_OPTIONS_H

#include <stdint.h>
#include <stdio.h>

/* The subcommands, as bit flags, so that one option can belong to several of them. */
enum bench_command {
    BENCH_APPEND = 1,
    BENCH_MIX = 2,
    BENCH_POSITION = 4,
    BENCH_FAILOVER = 8,
    BENCH_REPLAY = 16,
    BENCH_MACHINE = 32,
    BENCH_PROBE = 64,
    BENCH_RUSH = 128,
    BENCH_YEAR = 256,
    BENCH_MORNING = 512,
    BENCH_TRANSFERS = 1024,
    BENCH_NATS = 2048,
    BENCH_VALKEY = 4096,
    BENCH_PEERS = BENCH_NATS | BENCH_VALKEY,
    BENCH_LOADS = BENCH_APPEND | BENCH_MIX | BENCH_POSITION | BENCH_FAILOVER,
};

struct bench_options {
    const char *endpoints; /* The nodes' client addresses. */
    const char *admin;     /* The nodes' admin addresses, or NULL to report no node metrics. */
    const char *data;      /* A node's data directory. */
    uint64_t port;         /* The port of a compared system, on loopback. */
    uint64_t connections;
    uint64_t outstanding; /* The number of requests in flight on each connection. */
    uint64_t seconds;     /* The duration of the measurement, not including the warm-up. */
    uint64_t warmup_ms;
    /* The number of responses that a connection collects before it sends more requests. */
    uint64_t batch;
    uint64_t territories;
    uint64_t fill;      /* The number of applications to create before positions are queried. */
    uint64_t positions; /* The number of positions in one query. */
    /* For `mix`, the number of initial places for each territory and birth year. For `rush`, the
     * total number of places. */
    uint64_t places;
    /* The maximum time, in seconds, that `mix` waits for its places to become open to all. */
    uint64_t open_wait;
    uint64_t families;
    uint64_t kindergartens;
    uint64_t movers;
    uint64_t linearizable;
    uint64_t wait_first; /* Whether `valkey` sends WAIT before WAITAOF. */
    uint64_t rate;       /* The number of commands and queries per second that `probe` sends. */
    uint64_t threads;
    uint64_t waiting;
    uint64_t entries;
    uint64_t towns; /* The number of simulated territories whose results `year` averages. */
    uint64_t wishes;
    uint64_t seed;
};

/* Parses the COUNT arguments that follow the subcommand. If they are invalid, prints an error
 * message and returns false. */
bool bench_options_read(struct bench_options *options, enum bench_command command, int count,
                        char **arguments);

/* Prints the help for COMMAND's options to OUT, including their defaults. */
void bench_options_print(enum bench_command command, FILE *out);

#endif
