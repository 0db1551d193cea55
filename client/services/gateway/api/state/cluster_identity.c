/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the cluster file and the cluster id from the gateway's libkezek client. */
#include "client/services/gateway/api/state/cluster_identity.h"

#include "client/lib/trust/cluster_file.h"

#include <string.h>

static bool describe(const struct kz_gateway *gateway, struct kz_trusted_cluster *out_cluster)
{
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_error error;
    size_t size = kezek_client_describe(kezek_uv_client(gateway->kezek), text, sizeof text);

    return size > 0 && kz_cluster_file_parse(text, size, "", out_cluster, &error) == KZ_OK;
}

json_t *kz_cluster_file(const struct kz_gateway *gateway)
{
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_trusted_cluster cluster;

    if (!describe(gateway, &cluster)) return NULL;
    cluster.history = gateway->voters;
    kz_voter_history_extend(&cluster.history, kz_mirror_applied(gateway->mirror));
    return json_loadb(text, kz_cluster_file_format(&cluster, text), 0, NULL);
}

bool kz_cluster_id(const struct kz_gateway *gateway, uint8_t out_id[static KZ_ID_SIZE])
{
    struct kz_trusted_cluster cluster;

    if (!describe(gateway, &cluster)) return false;
    memcpy(out_id, cluster.id, KZ_ID_SIZE);
    return true;
}
