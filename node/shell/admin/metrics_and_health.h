/* SPDX-License-Identifier: Apache-2.0 */
/* The pages of the admin port: /metrics, /livez and /readyz. */
#ifndef KZ_ADMIN_METRICS_AND_HEALTH_H
#define KZ_ADMIN_METRICS_AND_HEALTH_H

#include "node/shell/disk/metrics.h"
#include "node/shell/sockets/sockets.h"
#include "node/shell/state_images.h"

#include <stdio.h>

struct kz_node_metrics {
    struct kz_core_metrics core;
    struct kz_health health;
    struct kz_sockets_metrics sockets;
    struct kz_disk_metrics disk;
    struct kz_histogram steps;     /* The durations of the calls to kz_core_step(). */
    struct kz_images_opened image; /* The state image that the node started from. */
    uint64_t image_failures;
    uint64_t image_age_seconds;
    uint64_t load_failures;
    double writer_cpu_seconds;
    double loader_cpu_seconds;
    double checker_cpu_seconds;
    double hasher_cpu_seconds;
    /* The time at which the process started, in seconds since 1970 UTC. */
    double start_time_seconds;
    uint64_t id;
    /* True if a disk failure was recorded before this start (node/shell/disk/failure_marker.h). */
    bool has_disk_failed;
};

/* Writes the page at PATH to OUT. /metrics uses version 0.0.4 of the Prometheus text format.
 * Returns the HTTP status, which is 404 for an unknown path. Call this only on the loop thread. */
unsigned kz_metrics_write_page(const struct kz_node_metrics *metrics, const char *path, FILE *out);

#endif
