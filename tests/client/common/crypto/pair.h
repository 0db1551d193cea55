/* SPDX-License-Identifier: Apache-2.0 */
/* Two sessions that speak with each other in memory. */
#ifndef KZ_TEST_TLS_PAIR_H
#define KZ_TEST_TLS_PAIR_H

#include "client/common/crypto/tls.h"

struct side {
    struct kz_key *key;
    struct kz_tls_context *context;
    struct kz_tls *tls;
    struct kz_tls_output output; /* on its way to the other side */
};

struct pair {
    struct side server;
    struct side client;
};

/* Makes both sides, each with a new key. The client has not begun yet. */
void pair_init(struct pair *pair);
void pair_renew(struct pair *pair); /* new sessions with the same keys */
void pair_finish(struct pair *pair);

/* Brings the first SIZE bytes that FROM has sent to TO, which is in its handshake. */
enum kz_status pair_carry(struct side *from, struct side *to, size_t size, struct kz_error *error);

/* The whole handshake. */
void pair_connect(struct pair *pair);

/* Brings the first SIZE bytes that FROM has sent to TO, which is ready. Returns: how many bytes
 * OUT_PLAIN got. */
size_t pair_read(struct side *from, struct side *to, size_t size, uint8_t *out_plain, size_t room);

#endif
