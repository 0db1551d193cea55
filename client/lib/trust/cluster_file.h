/* SPDX-License-Identifier: Apache-2.0 */
/* A cluster file says whom one knows of a cluster: its id, and each node's address for clients and
 * public key. It is JSON, in the ledger's words:
 *
 *   {"cluster": "<32 hex>", "nodes": [
 *     {"id": 1, "client": "10.0.1.5:7001", "key": "<64 hex>"},
 *     {"id": 2, "client": "10.0.2.5:7001", "key": "<64 hex>", "until": 48121}]}
 *
 * A node with `until` was removed, or has another key since. What its key signed up to that entry
 * of the ledger still counts; a connection with it does not. */
#ifndef KZ_TRUST_CLUSTER_FILE_H
#define KZ_TRUST_CLUSTER_FILE_H

#include "client/common/crypto/key.h"
#include "statemachine/base/status.h"
#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_TRUSTED_NODES_MAX     64 /* retired ones too */
#define KZ_CLUSTER_FILE_SIZE_MAX 16384
#define KZ_TRUSTED_PATH_SIZE     1024

struct kz_trusted_node {
    uint64_t id;
    char client[KZ_ADDRESS_SIZE_MAX + 1];
    uint8_t key[KZ_KEY_SIZE];
    uint64_t until; /* 0: this is the node's present key */
};

struct kz_trusted_cluster {
    uint8_t id[KZ_ID_SIZE];
    unsigned count;
    struct kz_trusted_node nodes[KZ_TRUSTED_NODES_MAX];
};

/* Returns: whether the SIZE bytes at TEXT are HOST:PORT with a port from 1 to 65535. Such a text
 * can be the name of a file. */
bool kz_cluster_file_is_address(const char *text, size_t size);

/* Reads a cluster file's SIZE bytes at TEXT. Errors: KZ_MALFORMED with a sentence that begins with
 * NAME, and says which line, node or field is wrong. */
enum kz_status kz_cluster_file_parse(const char *text, size_t size, const char *name,
                                     struct kz_trusted_cluster *out_cluster,
                                     struct kz_error *error);

/* Writes CLUSTER as such a file, a node a line in the order of their ids, and a closing zero.
 * Returns: its size. */
size_t kz_cluster_file_format(const struct kz_trusted_cluster *cluster,
                              char out_text[static KZ_CLUSTER_FILE_SIZE_MAX]);

/* Reads the cluster file at PATH. Errors: those of kz_cluster_file_parse(); KZ_NOT_FOUND; KZ_IO.
 * After KZ_IO, errno has the reason. PATH may be a pipe. */
enum kz_status kz_cluster_file_read(const char *path, struct kz_trusted_cluster *out_cluster,
                                    struct kz_error *error);

/* Replaces the cluster file at PATH as a whole: whoever reads meanwhile gets the old or the new
 * one. Errors: those of kz_atomic_file_write(). */
enum kz_status kz_cluster_file_write(const char *path, const struct kz_trusted_cluster *cluster,
                                     struct kz_error *error);

#endif
