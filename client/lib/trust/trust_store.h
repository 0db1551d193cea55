/* SPDX-License-Identifier: Apache-2.0 */
/* Whom a client knows. There is no authority that vouches for nodes: as with SSH, one knows their
 * public keys. They come from a cluster file, or from the first connection with a cluster, which is
 * remembered then:
 *
 *   DIRECTORY/<cluster id>.kezek   a cluster file
 *   DIRECTORY/<host:port>          a link to it, for each known address of the cluster
 *   DIRECTORY/<cluster id>.news    what is new since a given cluster file that can not be written:
 *                                  a portal's belongs to root
 *
 * Invariants:
 * 1. A key is taken on trust only at an address and from a node that nothing is known of, and never
 *    when a cluster file was given.
 * 2. What a trusted node says of the others is known from then on. */
#ifndef KZ_TRUST_TRUST_STORE_H
#define KZ_TRUST_TRUST_STORE_H

#include "client/lib/trust/cluster_file.h"

struct kz_trust_store {
    char directory[KZ_TRUSTED_PATH_SIZE]; /* where clusters are remembered; empty: nowhere */
    char path[KZ_TRUSTED_PATH_SIZE];      /* of the cluster's file; empty: it has none */
    bool is_given;                        /* that file */
    char news[KZ_TRUSTED_PATH_SIZE];      /* beside a given one; empty: there is no place */
    struct kz_trusted_cluster cluster;    /* `count` 0: none is known yet */
};

/* A node as it showed itself: its own words, and the key that it has proved to have. */
struct kz_met_node {
    const uint8_t *cluster;
    uint64_t id;
    const char *address; /* that was connected to */
    const uint8_t *key;
};

/* Makes the directory PATH and those above it, for their owner alone. Errors: those of
 * kz_directory_make(). */
enum kz_status kz_trust_store_make_directory(const char *path, struct kz_error *error);

/* Begins with the cluster file at PATH, and its news in DIRECTORY; without a file (NULL) clusters
 * are remembered there, and with neither as long as KNOWN lives. Errors: KZ_USAGE, and those of
 * kz_cluster_file_read(). */
enum kz_status kz_trust_store_init(struct kz_trust_store *known, const char *path,
                                   const char *directory, struct kz_error *error);

/* Decides whether NODE can be trusted, and remembers the first one of its cluster. Errors:
 * KZ_MISMATCH with both keys and what to do; KZ_IO, KZ_NO_SPACE: the directory cannot be read or
 * written; KZ_MALFORMED: what was remembered can not be read. */
enum kz_status kz_trust_store_check(struct kz_trust_store *known, const struct kz_met_node *node,
                                    struct kz_error *error);

/* Takes in one node as a trusted one named it. If it is news, the file is written. */
void kz_trust_store_add(struct kz_trust_store *known, const struct kz_trusted_node *node);

/* Takes in all COUNT NODES of the cluster as a trusted one named them; a key of zeros is not known.
 * Keys that are not among them are retired as of the entry LAST_INDEX, for ever. So this must be
 * the present list, and not an older one of a node that is behind. If something changed the file is
 * written, or its news. If neither can be, the next client will try again. */
void kz_trust_store_refresh(struct kz_trust_store *known, const struct kz_trusted_node *nodes,
                            unsigned count, uint64_t last_index);

#endif
