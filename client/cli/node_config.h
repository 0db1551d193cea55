/* SPDX-License-Identifier: Apache-2.0 */
/* What a restore needs of kezekd.conf: which node this machine is, where its ledger is, and the
 * line with the cluster's number, which is another one afterwards. */
#ifndef KZ_CLI_NODE_CONFIG_H
#define KZ_CLI_NODE_CONFIG_H

#include "log/files/directory.h"
#include "statemachine/record/record.h"

struct kz_node_config {
    const char *path;
    char data[KZ_PATH_SIZE];
    char peer[KZ_ADDRESS_SIZE_MAX + 1];
    uint64_t id;
    char cluster_id[2 * KZ_ID_SIZE + 1]; /* empty: it has no such line */
    unsigned cluster_id_line;
};

/* Reads the file at PATH. Errors: KZ_NOT_FOUND, KZ_USAGE (it has no id or data, or is no such
 * file), KZ_IO. */
enum kz_status kz_node_config_read(const char *path, struct kz_node_config *out,
                                   struct kz_error *error);

/* Returns: KZ_OK when the node is among MEMBERS with its address; else KZ_USAGE, and what to do. */
enum kz_status kz_node_config_check(const struct kz_node_config *configuration,
                                    const struct kz_membership_fields *members,
                                    struct kz_error *error);

/* Writes the number of CLUSTER into its line, if it has one. The file is replaced as a whole.
 * Errors: KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_node_config_set_cluster(struct kz_node_config *configuration,
                                          const uint8_t cluster[static KZ_ID_SIZE],
                                          struct kz_error *error);

#endif
