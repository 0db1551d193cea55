/* SPDX-License-Identifier: Apache-2.0 */
/* Reading the nodes' Prometheus metrics from /metrics, to report their CPU time per thread, their
 * disk syncs and their memory use. */
#ifndef KZ_BENCH_NODE_METRICS_H
#define KZ_BENCH_NODE_METRICS_H

#include <jansson.h>
#include <stdint.h>

#define METRICS_NODES_MAX 16

struct node_metrics {
    bool responded;
    bool is_leader;
    double cpu_seconds, loop_seconds, writer_seconds, loader_seconds;
    double fsyncs, entries, resident_bytes;
    /* The number of commands that were rejected with a request to retry later, because their actor
     * had too many refused entries. */
    double over_quota;
    /* The start time of the process, which shows whether the node was restarted. */
    double started;
};

struct cluster_metrics {
    unsigned count;
    struct node_metrics nodes[METRICS_NODES_MAX];
};

/* Reads the metrics of each node in ADMIN, which is a list of admin addresses ("HOST:PORT,…") or
 * NULL for none. Blocks for up to a second for each node that does not respond. */
void node_metrics_read(const char *admin, struct cluster_metrics *out);

/* Adds the array `nodes` to REPORT. It shows the resources that each node used between the readings
 * BEFORE and AFTER, with CPU times divided by ENTRIES. A node is omitted if it was restarted in
 * between or if either reading failed. */
void node_metrics_report(json_t *report, const struct cluster_metrics *before,
                         const struct cluster_metrics *after, uint64_t entries);

#endif
