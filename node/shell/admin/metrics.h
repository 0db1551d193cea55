/* SPDX-License-Identifier: Apache-2.0 */
/* The pages of the admin port. */
#ifndef KZ_ADMIN_METRICS_H
#define KZ_ADMIN_METRICS_H

#include "node/shell/disk/metrics.h"
#include "node/shell/sockets/sockets.h"
#include "node/shell/state_images.h"

#include <stdio.h>

struct kz_node_metrics {
    struct kz_core_figures core;
    struct kz_health health;
    struct kz_sockets_figures sockets;
    struct kz_disk_figures disk;
    struct kz_histogram steps;     /* durations of the core's steps */
    struct kz_images_opened image; /* that the node started from */
    uint64_t load_failures;
    double writer_cpu_seconds;
    double loader_cpu_seconds;
    double checker_cpu_seconds;
    double hasher_cpu_seconds;
    double start_time_seconds; /* since 1970 UTC */
    uint64_t id;
    bool has_disk_failed; /* before this start (disk/failure_marker.h) */
};

/* Writes the page at PATH; /metrics in Prometheus text format 0.0.4. Called on the loop's thread.
 * Returns: its HTTP status, 404 when there is none. */
unsigned kz_metrics_write_page(const struct kz_node_metrics *figures, const char *path, FILE *out);

#endif
