/* SPDX-License-Identifier: Apache-2.0 */
/* The id and the nodes of the cluster that the gateway is connected to. */
#ifndef KZ_API_CLUSTER_IDENTITY_H
#define KZ_API_CLUSTER_IDENTITY_H

#include "client/services/gateway/api/gateway.h"

/* Returns the cluster file, which lists the nodes' addresses and keys and the ledger's voter
 * history, as a new JSON value. Returns NULL if no node has been reached yet. */
json_t *kz_cluster_file(const struct kz_gateway *gateway);

/* Writes the cluster id, which is part of the text that staff sign for each command. Returns false
 * if no node has been reached yet. */
bool kz_cluster_id(const struct kz_gateway *gateway, uint8_t out_id[static KZ_ID_SIZE]);

#endif
