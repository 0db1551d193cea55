/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the cluster file and the cluster id from the gateway's libkezek client. */
#include "client/gateway/api/cluster_identity.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <stdlib.h>

#define FILE_SIZE 65536

json_t *kz_cluster_file(const struct kz_gateway *gateway)
{
    char *text = kz_allocator_system.allocate(NULL, FILE_SIZE);
    const struct kezek_client *client = kezek_uv_client(gateway->kezek);
    json_t *cluster = NULL;

    if (kezek_client_describe(client, text, FILE_SIZE) > 0) cluster = json_loads(text, 0, NULL);
    free(text);
    return cluster;
}

bool kz_cluster_id(const struct kz_gateway *gateway, uint8_t out_id[static KZ_ID_SIZE])
{
    json_t *cluster = kz_cluster_file(gateway);
    const char *id = json_string_value(json_object_get(cluster, "cluster"));
    bool is_known = id != NULL && kz_hex_read(id, out_id, KZ_ID_SIZE);

    json_decref(cluster);
    return is_known;
}
