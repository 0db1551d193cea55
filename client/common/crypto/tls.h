/* SPDX-License-Identifier: Apache-2.0 */
/* A TLS 1.3 session in memory, for both sides of a connection. Ciphertext goes in and plaintext
 * comes out, and back. It knows no sockets, threads or files.
 *
 * Each side shows an Ed25519 key, and any is taken: the caller decides who it is, and whether it
 * may speak. The certificates around the keys say nothing; they are made in memory.
 *
 *     while (!kz_tls_is_ready(tls)) kz_tls_handshake(tls, &input, &output, &error); … more input
 *     kz_tls_read(tls, &input, &output, plain, room, &size, &error);    … until size < room
 *     kz_tls_write(tls, plain, size, &output);
 *
 * A session is for one thread at a time. When a call has failed, the session is over: send what is
 * in the output (it tells the other side why), and destroy it. */
#ifndef KZ_CRYPTO_TLS_H
#define KZ_CRYPTO_TLS_H

#include "client/common/crypto/key.h"

/* What the sessions of one key share. Any thread may make sessions of it. */
struct kz_tls_context;

/* Returns: NULL without memory. KEY is not needed afterwards. */
struct kz_tls_context *kz_tls_context_create(const struct kz_key *key);
void kz_tls_context_destroy(struct kz_tls_context *context); /* after its sessions; NULL is fine */

struct kz_tls;

enum kz_tls_side {
    KZ_TLS_SERVER, /* it accepted the connection */
    KZ_TLS_CLIENT,
};

/* Returns: NULL without memory. */
struct kz_tls *kz_tls_create(struct kz_tls_context *context, enum kz_tls_side side);
void kz_tls_destroy(struct kz_tls *tls); /* NULL is fine */

/* Bytes that came from the other side. A call moves the start past what it has taken. */
struct kz_tls_input {
    const uint8_t *bytes;
    size_t size;
};

/* Bytes for the other side. A call appends to them, and allocates when they need more room. The
 * caller sends them and sets `size` to 0, or frees `bytes`. */
struct kz_tls_output {
    uint8_t *bytes;
    size_t size;
    size_t capacity;
};

/* Goes on with the handshake by what is in INPUT; a client begins it with an empty one. It takes
 * all of INPUT, except for what follows the handshake's end. Cost: up to 0.5 ms in all.
 * Errors: KZ_MALFORMED with a sentence when the other side broke it off, or speaks no TLS 1.3, or
 * shows no Ed25519 key; KZ_NO_MEMORY. */
enum kz_status kz_tls_handshake(struct kz_tls *tls, struct kz_tls_input *input,
                                struct kz_tls_output *output, struct kz_error *error);

/* Returns: whether the handshake is done. */
bool kz_tls_is_ready(const struct kz_tls *tls);

/* Returns: the KZ_KEY_SIZE bytes of the other side's public key, from the handshake's end on and as
 * long as TLS. The other side has proved that it has the private one. */
const uint8_t *kz_tls_other_key(const struct kz_tls *tls);

/* Decrypts up to ROOM bytes to OUT_PLAIN. When OUT_SIZE is less than ROOM, all of INPUT is taken; a
 * record that is not complete waits inside TLS. A ready session only.
 * Errors: KZ_MALFORMED with a sentence; KZ_NO_MEMORY. */
enum kz_status kz_tls_read(struct kz_tls *tls, struct kz_tls_input *input,
                           struct kz_tls_output *output, uint8_t *out_plain, size_t room,
                           size_t *out_size, struct kz_error *error);

/* Returns: whether a record has begun and is not complete. */
bool kz_tls_is_inside_record(const struct kz_tls *tls);

/* Encrypts SIZE bytes, more than 0, to OUTPUT, in records of up to 16 KiB. A ready session only.
 * Returns: false without memory. */
bool kz_tls_write(struct kz_tls *tls, const uint8_t *plain, size_t size,
                  struct kz_tls_output *output);

/* Tells the other side that nothing more comes. */
void kz_tls_end(struct kz_tls *tls, struct kz_tls_output *output);

#endif
