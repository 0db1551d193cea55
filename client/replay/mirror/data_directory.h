/* SPDX-License-Identifier: Apache-2.0 */
/* A mirror's data directory. It has a ledger in the same format as a node's, and an identity file
 * without a node id or a cluster id, so that no node mistakes the directory for its own. */
#ifndef KZ_MIRROR_DATA_DIRECTORY_H
#define KZ_MIRROR_DATA_DIRECTORY_H

#include "client/replay/history/change_index.h"

struct kz_mirror_directory {
    int lock;
    /* The ledger. Each of its entries has been applied and has a stored result. */
    struct kz_log *log;
    struct kz_change_index changes;
};

/* Locks the directory DATA and opens its ledger, creating whatever is missing. Entries that have no
 * stored result were never applied. They are dropped, because the cluster may not have committed
 * them.
 * Errors: KZ_EXISTS if DATA belongs to a node, KZ_LOCKED if another process uses it, and those of
 * kz_log_open() and kz_change_index_open(). */
enum kz_status kz_mirror_directory_open(const char *data, struct kz_mirror_directory *out_directory,
                                        struct kz_error *error);
void kz_mirror_directory_close(struct kz_mirror_directory *directory);

/* Checks the identity file in DATA, if there is one, without locking or changing the directory.
 * Errors: KZ_EXISTS if DATA belongs to a node, and those of kz_identity_read(). */
enum kz_status kz_mirror_directory_check(const char *data, struct kz_error *error);

#endif
