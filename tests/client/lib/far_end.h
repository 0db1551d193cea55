/* SPDX-License-Identifier: Apache-2.0 */
/* The node's end of a client's TLS, in memory: ciphertext of the client becomes plain frames, and
 * back. Each new process has new keys. */
#ifndef KZ_FAR_END_H
#define KZ_FAR_END_H

#include "client/common/crypto/tls.h"
#include "client/lib/buffer.h"

#include <kezek/kezek_client.h>

struct far_end {
    struct kz_tls *tls;
    struct kz_buffer plain;          /* what the client said, to be taken */
    struct kz_tls_output travelling; /* to the client */
};

#define FAR_END_KEYS 4

/* Begins a new connection, at which the node shows key NUMBER (0 to 3). What was left of the last
 * one is gone. */
void far_end_begin(struct far_end *end, unsigned number);
void far_end_finish(struct far_end *end);

/* Takes SIZE bytes of ciphertext. */
void far_end_take(struct far_end *end, const uint8_t *bytes, size_t size);
/* Encrypts SIZE bytes of plaintext. */
void far_end_say(struct far_end *end, const uint8_t *plain, size_t size);

/* Without sockets: gives each side what the other one has for it, until there is nothing. */
void far_end_exchange(struct far_end *end, struct kezek_client *client, uint64_t now_ms);

/* Returns: the public key NUMBER. */
const uint8_t *far_end_key(unsigned number);

#endif
