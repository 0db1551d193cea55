/* SPDX-License-Identifier: Apache-2.0 */
/* A minimal HTTP client and parser for the nodes' Prometheus metrics. */
#include "ops/bench/node_metrics.h"

#include "ops/bench/report.h"

#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#define RESPONSE_SIZE_MAX (64u * 1024)

static const char request[] =
    "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

/* Connects to ADDRESS, a "HOST:PORT" of SIZE bytes. Returns the socket, or -1 on failure. */
static int dial(const char *address, size_t size)
{
    char host[64];
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct addrinfo *addresses;
    struct timeval timeout = {.tv_sec = 1};

    if (size >= sizeof host) return -1;
    memcpy(host, address, size);
    host[size] = '\0';
    char *colon = strrchr(host, ':');
    if (colon == NULL) return -1;
    *colon = '\0';
    if (getaddrinfo(host, colon + 1, &hints, &addresses) != 0) return -1;

    int fd = socket(addresses->ai_family, addresses->ai_socktype, 0);
    if (fd >= 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        if (connect(fd, addresses->ai_addr, addresses->ai_addrlen) != 0) {
            (void)close(fd);
            fd = -1;
        }
    }
    freeaddrinfo(addresses);
    return fd;
}

/* Reads a node's HTTP response for /metrics into OUT, as a null-terminated string. Returns true if
 * the node responded and no read failed. */
static bool fetch(const char *address, size_t size, char out[static RESPONSE_SIZE_MAX])
{
    int fd = dial(address, size);
    if (fd < 0) return false;

    size_t used = 0;
    ssize_t got = write(fd, request, sizeof request - 1);
    while (got > 0 && used < RESPONSE_SIZE_MAX - 1) {
        got = read(fd, out + used, RESPONSE_SIZE_MAX - 1 - used);
        if (got > 0) used += (size_t)got;
    }
    (void)close(fd);
    out[used] = '\0';
    return got >= 0 && used > 0; /* In a partial response, missing samples would count as 0. */
}

/* Returns the value of the sample NAME, which includes its labels, from the Prometheus exposition
 * TEXT. Returns 0 if there is no such sample. */
static double sample_value(const char *text, const char *name)
{
    size_t size = strlen(name);
    for (const char *line = text; line != NULL; line = strchr(line, '\n')) {
        line += *line == '\n';
        if (strncmp(line, name, size) == 0 && line[size] == ' ') return strtod(line + size, NULL);
    }
    return 0;
}

void node_metrics_read(const char *admin, struct cluster_metrics *out)
{
    static char text[RESPONSE_SIZE_MAX];

    memset(out, 0, sizeof *out);
    for (const char *next = admin; next != NULL && *next != '\0';) {
        size_t size = strcspn(next, ",");
        struct node_metrics *node = &out->nodes[out->count];
        if (out->count++ == METRICS_NODES_MAX - 1) return;
        node->responded = fetch(next, size, text);
        next += size + (next[size] == ',');
        if (!node->responded) continue;

        node->is_leader = sample_value(text, "kezek_role{role=\"leader\"}") > 0;
        node->cpu_seconds = sample_value(text, "process_cpu_seconds_total");
        node->loop_seconds = sample_value(text, "kezek_thread_cpu_seconds_total{thread=\"loop\"}");
        node->writer_seconds =
            sample_value(text, "kezek_thread_cpu_seconds_total{thread=\"writer\"}");
        node->loader_seconds =
            sample_value(text, "kezek_thread_cpu_seconds_total{thread=\"loader\"}");
        node->fsyncs = sample_value(text, "kezek_fsyncs_total");
        node->entries = sample_value(text, "kezek_appended_entries_total");
        node->started = sample_value(text, "process_start_time_seconds");
        node->over_quota = sample_value(text, "kezek_over_quota_total");
        node->resident_bytes = sample_value(text, "process_resident_memory_bytes");
    }
}

void node_metrics_report(json_t *report, const struct cluster_metrics *before,
                         const struct cluster_metrics *after, uint64_t entries)
{
    json_t *nodes = json_array();
    /* Dividing a time in seconds by this value gives microseconds per entry. */
    double divisor = entries == 0 ? 1 : (double)entries / 1e6;

    for (unsigned i = 0; i < before->count; i++) {
        const struct node_metrics *from = &before->nodes[i];
        const struct node_metrics *to = &after->nodes[i];
        if (!from->responded || !to->responded || from->started < to->started) continue;

        json_t *node = json_object();
        (void)json_object_set_new(node, "leader", json_boolean(to->is_leader));
        report_number(node, "cpu_us_per_entry", (to->cpu_seconds - from->cpu_seconds) / divisor);
        report_number(node, "loop_us_per_entry", (to->loop_seconds - from->loop_seconds) / divisor);
        report_number(node, "writer_us_per_entry",
                      (to->writer_seconds - from->writer_seconds) / divisor);
        report_number(node, "loader_us_per_entry",
                      (to->loader_seconds - from->loader_seconds) / divisor);
        report_count(node, "fsyncs", (uint64_t)(to->fsyncs - from->fsyncs));
        report_count(node, "appended", (uint64_t)(to->entries - from->entries));
        report_count(node, "resident_bytes", (uint64_t)to->resident_bytes);
        (void)json_array_append_new(nodes, node);
    }
    (void)json_object_set_new(report, "nodes", nodes);
}
