/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes' clocks show. The queue's hours are by their time, so the gateway's own clock does
 * not matter; and a demonstration's clock, which runs faster, is followed by itself. */
#ifndef KZ_API_CLUSTER_CLOCK_H
#define KZ_API_CLUSTER_CLOCK_H

#include <kezek/kezek_client.h>
#include <uv.h>

struct kz_cluster_clock;

/* Asks CLIENT for the nodes' time, again and again, as long as LOOP runs. */
struct kz_cluster_clock *kz_cluster_clock_open(uv_loop_t *loop, struct kezek_client *client);
void kz_cluster_clock_close(struct kz_cluster_clock *clock); /* the loop frees it */

/* Returns: their time now, milliseconds since 1970 UTC; LEDGER_TIME, that of the last entry, when
 * it is later or nothing else is known. */
int64_t kz_cluster_clock_now(const struct kz_cluster_clock *clock, int64_t ledger_time);

/* Returns: whether a node has told its time. */
bool kz_cluster_clock_is_known(const struct kz_cluster_clock *clock);

/* Returns: how many times as fast as the world's clock it runs. */
double kz_cluster_clock_rate(const struct kz_cluster_clock *clock);

#endif
