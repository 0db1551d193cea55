/* SPDX-License-Identifier: Apache-2.0 */
/* The settings of kezekd.conf that a restore needs: this node's ID and address, its data directory,
 * and the cluster ID, which the restore changes. */
#ifndef KZ_CLI_RESTORE_CONFIG_UPDATE_H
#define KZ_CLI_RESTORE_CONFIG_UPDATE_H

#include "log/files/directory.h"
#include "statemachine/record/record.h"

struct kz_node_config {
    const char *path;
    char data[KZ_PATH_SIZE];
    char peer[KZ_ADDRESS_SIZE_MAX + 1];
    uint64_t id;
    char cluster_id[2 * KZ_ID_SIZE + 1]; /* Empty if the file has no cluster-id. */
    unsigned cluster_id_line;
};

/* Reads the file at PATH. Errors: KZ_NOT_FOUND if there is no such file, KZ_USAGE if it has no `id`
 * or no `data`, KZ_IO if a read fails. */
enum kz_status kz_node_config_read(const char *path, struct kz_node_config *out,
                                   struct kz_error *error);

/* Checks that MEMBERS contains this node with its configured address. Errors: KZ_USAGE. */
enum kz_status kz_node_config_check(const struct kz_node_config *configuration,
                                    const struct kz_membership_fields *members,
                                    struct kz_error *error);

/* Replaces the cluster ID in the file with CLUSTER, if the file has one. The file is replaced
 * atomically. Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_node_config_set_cluster(struct kz_node_config *configuration,
                                          const uint8_t cluster[static KZ_ID_SIZE],
                                          struct kz_error *error);

#endif
