/* SPDX-License-Identifier: Apache-2.0 */
/* What the nodes' clocks show. The queue's hours are by their time, so the gateway's own clock does
 * not matter; and a demonstration's clock, which runs faster, is followed by itself. */
#ifndef KZ_NODES_CLOCK_H
#define KZ_NODES_CLOCK_H

#include <kezek/kezek_client.h>
#include <uv.h>

struct kz_nodes_clock;

/* Asks CLIENT for the nodes' time, again and again, as long as LOOP runs. */
struct kz_nodes_clock *kz_nodes_clock_open(uv_loop_t *loop, struct kezek_client *client);
void kz_nodes_clock_close(struct kz_nodes_clock *clock); /* the loop frees it */

/* Returns: their time now, milliseconds since 1970 UTC; LEDGER_TIME, that of the last entry, when
 * it is later or nothing else is known. */
int64_t kz_nodes_clock_now(const struct kz_nodes_clock *clock, int64_t ledger_time);

/* Returns: whether a node has told its time. */
bool kz_nodes_clock_is_known(const struct kz_nodes_clock *clock);

/* Returns: how many times as fast as the world's clock it runs. */
double kz_nodes_clock_rate(const struct kz_nodes_clock *clock);

#endif
