/* SPDX-License-Identifier: Apache-2.0 */
/* A client's key and trust store, for Kezek's own programs. */
#ifndef KZ_LIB_CLIENT_LIFECYCLE_H
#define KZ_LIB_CLIENT_LIFECYCLE_H

#include "client/common/crypto/ed25519_key.h"
#include "client/lib/trust/trust_store.h"

struct kezek_client;

/* Opens the client's key from the file KEY_PATH. If KEY_PATH is NULL, the path is $KEZEK_KEY, or
 * else that of the user's default key. If KEY_PATH is "", a temporary key is created in memory.
 * OUT_TRUST_PATH receives the path of the trust store's directory, or "" for a temporary key. */
enum kz_status kz_client_open_key(const char *key_path, struct kz_key **out_key,
                                  char out_trust_path[static KZ_TRUSTED_PATH_SIZE],
                                  struct kz_error *error);

/* Returns the nodes that CLIENT trusts, with the addresses of its file and of the ledger. */
const struct kz_trusted_cluster *kz_client_cluster(const struct kezek_client *client);

#endif
