/* SPDX-License-Identifier: Apache-2.0 */
/* The trust store, which holds the node keys that a client trusts. There is no certificate
 * authority, so, as with SSH, the client must know the nodes' public keys. They come from a cluster
 * file, or from the first connection to a cluster (trust on first use). The store's directory
 * contains:
 *
 *   DIRECTORY/<cluster id>.kezek   The cluster file of a cluster that was trusted on first use.
 *   DIRECTORY/<host:port>          A symbolic link to that file, for each known address.
 *   DIRECTORY/<cluster id>.news    The updates to a user-supplied cluster file that is read-only
 *                                  for the client. For example, the gateway's belongs to root.
 *
 * Invariants:
 * 1. A key is trusted on first use only if neither the address nor the node is known, and never if
 *    the user supplied a cluster file.
 * 2. The keys that a trusted node reports for other nodes are also trusted.
 * 3. The witnesses that a cluster file pins are written back only to that file. `cluster` has none,
 *    so they reach neither the saved updates nor the files that the client describes to others.
 */
#ifndef KZ_TRUST_TRUST_STORE_H
#define KZ_TRUST_TRUST_STORE_H

#include "client/lib/trust/cluster_file.h"

#define KZ_OTHER_CLUSTER "the node belongs to cluster"

struct kz_trust_store {
    /* The directory in which trusted clusters are saved on first use. It is an empty string if the
     * user specified a cluster file, or if keys are kept only in memory. */
    char directory[KZ_TRUSTED_PATH_SIZE];
    /* The path of the cluster file, or an empty string if there is none. */
    char path[KZ_TRUSTED_PATH_SIZE];
    bool is_user_file; /* True if the user specified the cluster file. */
    /* The file that stores membership updates if the user's cluster file is read-only, or an empty
     * string if updates cannot be saved. */
    char updates_path[KZ_TRUSTED_PATH_SIZE];
    /* The file with the ledger's addresses, which enter the user's file only once reached. */
    char announced_path[KZ_TRUSTED_PATH_SIZE];
    /* The id and the node keys of the cluster that the client trusts. `cluster.count` is 0 if no
     * cluster is trusted yet. */
    struct kz_trusted_cluster cluster;
    /* The witnesses that the file at `path` pinned when it was last read. */
    struct kz_witness_policy witnesses;
};

/* The identity of a connected node. The cluster id and the node id are as the node reported them,
 * and are not verified. The key is verified: the node proved in the TLS handshake that it holds
 * it. */
struct kz_node_identity {
    const uint8_t *cluster;
    uint64_t id;
    const char *address; /* The address that the client connected to. */
    const uint8_t *key;
};

/* Creates the directory PATH and its parents, accessible only to their owner. Errors: those of
 * kz_directory_make(). */
enum kz_status kz_trust_store_make_directory(const char *path, struct kz_error *error);

/* Initializes STORE in one of three modes:
 * - If PATH is given, the store trusts the cluster file at PATH, together with any membership
 *   updates that were saved for it in DIRECTORY.
 * - If only DIRECTORY is given, a cluster is trusted on first use and saved in DIRECTORY.
 * - If both are NULL, a cluster is trusted on first use and kept only in memory.
 *
 * Errors: KZ_USAGE if a path is too long, and those of kz_cluster_file_read().
 */
enum kz_status kz_trust_store_init(struct kz_trust_store *store, const char *path,
                                   const char *directory, struct kz_error *error);

/* Checks whether NODE is trusted. On the first connection to a cluster, saves the node's key.
 * Errors:
 *   KZ_MISMATCH         The node is not trusted. The message shows the expected and the presented
 *                       key or cluster id, and says what to do.
 *   KZ_IO, KZ_NO_SPACE  The directory cannot be read or written.
 *   KZ_MALFORMED        A saved cluster file is invalid.
 */
enum kz_status kz_trust_store_check(struct kz_trust_store *store,
                                    const struct kz_node_identity *node, struct kz_error *error);

/* Adds NODE, which a trusted node has reported. If the node is new or has changed, writes the
 * cluster file and returns true. */
bool kz_trust_store_add(struct kz_trust_store *store, const struct kz_trusted_node *node);

/* Updates STORE from the complete list of COUNT NODES that a trusted node has reported. A key of
 * all zeros means that the key is unknown.
 *
 * Stored keys that are not in the list are retired permanently as of the ledger entry LAST_INDEX.
 * The list must therefore be current, and must not come from a lagging node.
 *
 * The voter history is marked as outdated exactly if its last voters are not the list's. A file
 * without a history gets the list's voters once there is a standby.
 *
 * Changes are written to the cluster file or, if that fails, to `updates_path`. If neither can be
 * written, the next client that starts will try again.
 */
void kz_trust_store_refresh(struct kz_trust_store *store, const struct kz_trusted_node *nodes,
                            unsigned count, uint64_t last_index);

#endif
