/* SPDX-License-Identifier: Apache-2.0 */
/* The cluster that the gateway is connected to. */
#ifndef KZ_API_CLUSTER_H
#define KZ_API_CLUSTER_H

#include "client/gateway/api/gateway.h"

/* Returns: the cluster file, with the nodes' present keys; NULL before any node was reached. */
json_t *kz_cluster_file(const struct kz_gateway *gateway);

/* Tells the cluster's id, which is in the text of each signed command. Returns: false before any
 * node was reached. */
bool kz_cluster_id(const struct kz_gateway *gateway, uint8_t out_id[static KZ_ID_SIZE]);

#endif
