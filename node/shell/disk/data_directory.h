/* SPDX-License-Identifier: Apache-2.0 */
/* A node's directory: its lock, key, identity, vote and ledger. The first start makes it. */
#ifndef KZ_DISK_DATA_DIRECTORY_H
#define KZ_DISK_DATA_DIRECTORY_H

#include "client/common/crypto/key.h"
#include "log/files/node_files.h"
#include "log/log.h"
#include "node/shell/options/options.h"

struct kz_directory {
    int lock;
    struct kz_key *key;
    struct kz_identity identity;
    struct kz_vote vote; /* zero on a first start */
    struct kz_log *log;
};

/* Reads DATA/key, also while a node runs there. Before the first start it makes both. Errors: those
 * of kz_key_open() and kz_directory_lock(). */
enum kz_status kz_directory_find_key(const char *data, struct kz_key **out_key,
                                     struct kz_error *error);

/* Opens or makes OPTIONS->data. A first start draws a random incarnation, which is durable when
 * this returns. Errors, each with a sentence that says what to do: KZ_USAGE (options that a first
 * start needs are missing), KZ_MISMATCH (another cluster, or a ledger without identity, cluster or
 * vote), KZ_LOCKED, KZ_NEWER, KZ_CORRUPT, KZ_IO, KZ_NO_SPACE, KZ_MALFORMED, KZ_NO_MEMORY. */
enum kz_status kz_directory_open(const struct kz_options *options,
                                 struct kz_directory *out_directory, struct kz_error *error);

void kz_directory_close(struct kz_directory *directory);

#endif
