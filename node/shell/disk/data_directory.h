/* SPDX-License-Identifier: Apache-2.0 */
/* A node's data directory, with its lock, key, identity, vote and ledger. The first start creates
 * it. */
#ifndef KZ_DISK_DATA_DIRECTORY_H
#define KZ_DISK_DATA_DIRECTORY_H

#include "client/common/crypto/ed25519_key.h"
#include "log/files/identity_and_vote_file.h"
#include "log/log.h"
#include "node/shell/options/options.h"

struct kz_directory {
    int lock;
    struct kz_key *key;
    struct kz_identity identity;
    struct kz_vote vote; /* The stored term and vote. Both are 0 on the first start. */
    struct kz_log *log;
};

/* Reads the node's key from DATA/key, even while a node is running there. If the key does not exist
 * yet, creates the directory and the key.
 * Errors: those of kz_key_open() and kz_directory_lock(). */
enum kz_status kz_directory_find_key(const char *data, struct kz_key **out_key,
                                     struct kz_error *error);

/* Opens or creates the directory OPTIONS->data. The first start generates a random id for the
 * directory (its incarnation), which is durable when this function returns.
 *
 * Errors, with a message that says what to do:
 * - KZ_USAGE if an option that the first start requires is missing.
 * - KZ_MISMATCH if the directory belongs to another cluster, if its ledger has no identity,
 *   cluster id or vote, or if it has only the traces of a ledger.
 * - KZ_LOCKED, KZ_NEWER, KZ_CORRUPT, KZ_IO, KZ_NO_SPACE, KZ_MALFORMED or KZ_NO_MEMORY if its files
 *   cannot be opened.
 */
enum kz_status kz_directory_open(const struct kz_node_options *options,
                                 struct kz_directory *out_directory, struct kz_error *error);

/* Checks the directory OPTIONS->data for --check-config: the access to its files, the key, and the
 * identity. It creates, locks and changes nothing, and does not open the ledger. The process may
 * become another user (see service_access.h), so it must exit afterwards.
 * Errors: those of kz_directory_open(). */
enum kz_status kz_directory_check(const struct kz_node_options *options, struct kz_error *error);

void kz_directory_close(struct kz_directory *directory);

#endif
