/* SPDX-License-Identifier: Apache-2.0 */
/* An estimate of the time on the cluster's nodes. Deadlines and opening hours are determined by the
 * nodes' clocks, so a service does not use its own clock for them. The estimate also follows the
 * nodes' clocks when a demo runs them faster than real time. */
#ifndef KZ_SERVICES_CLUSTER_CLOCK_H
#define KZ_SERVICES_CLUSTER_CLOCK_H

#include <kezek/kezek_client.h>
#include <uv.h>

struct kz_cluster_clock;

/* Creates a clock that polls the nodes' time through CLIENT, on LOOP, until it is closed. */
struct kz_cluster_clock *kz_cluster_clock_open(uv_loop_t *loop, struct kezek_client *client);
/* Stops polling. The event loop frees CLOCK later. */
void kz_cluster_clock_close(struct kz_cluster_clock *clock);

/* Returns the cluster's estimated current time, in milliseconds since 1970 UTC. LEDGER_TIME is the
 * timestamp of the last ledger entry. The function returns LEDGER_TIME if that is later than the
 * estimate, or if no node has reported its time yet. */
int64_t kz_cluster_clock_now(const struct kz_cluster_clock *clock, int64_t ledger_time);

/* Returns a time that the cluster's clock has reached. Unlike the estimate above, it is not too
 * late after several jumps of a demonstration's clock, so it suits actions that cannot be undone.
 */
int64_t kz_cluster_clock_reached(const struct kz_cluster_clock *clock, int64_t ledger_time);

/* Returns true once a node has reported its time. */
bool kz_cluster_clock_is_known(const struct kz_cluster_clock *clock);

/* Returns the speed of the cluster's clock as a multiple of real time. */
double kz_cluster_clock_rate(const struct kz_cluster_clock *clock);

#endif
