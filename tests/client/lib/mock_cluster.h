/* SPDX-License-Identifier: Apache-2.0 */
/* Three mock nodes on loopback, in a process of their own. Each response is a function of its
 * request, so a test can recognise a response that belongs to another request:
 *
 * - A command on application N has the index N. It is refused if N is divisible by 4.
 * - The query APPLICATION for N returns application N.
 * - The query QUEUE for territory N returns the one application N.
 * - A change of node N has the index N.
 * - The ledger has MOCK_ENTRY_COUNT entries, and entry N is a `ready` of application N.
 */
#ifndef KZ_MOCK_CLUSTER_H
#define KZ_MOCK_CLUSTER_H

#include <kezek/kezek_client.h>
#include <sys/types.h>

#define MOCK_ENTRY_COUNT 2000

struct mock_cluster {
    pid_t process;
    char endpoints[3 * KEZEK_ADDRESS_SIZE];
};

/* Starts the nodes. If SEED is not 0, they reorder and split responses, demand retries, drop
 * connections and change the leader at random. */
void mock_cluster_start(struct mock_cluster *cluster, unsigned seed);
void mock_cluster_stop(const struct mock_cluster *cluster);

#endif
