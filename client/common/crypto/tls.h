/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory TLS 1.3 session, for either side of a connection. It converts between ciphertext and
 * plaintext, and uses no sockets, threads or files.
 *
 * Each side presents an Ed25519 key, and the session accepts any such key. The caller must identify
 * and authorize the peer by its key. The certificates are generated in memory and carry no
 * information other than the keys. A session is used as follows:
 *
 *     kz_tls_handshake(tls, &input, &output, &error);     with more input, until kz_tls_is_ready()
 *     kz_tls_read(tls, &input, &output, plain, capacity, &size, &error);     until size < capacity
 *     kz_tls_write(tls, plain, size, &output);
 *
 * Only one thread at a time may use a session. After a call has failed, the session is unusable.
 * Send the remaining output, which contains the TLS alert for the peer, and destroy the session.
 */
#ifndef KZ_CRYPTO_TLS_H
#define KZ_CRYPTO_TLS_H

#include "client/common/crypto/ed25519_key.h"

/* The configuration that all sessions with one key share. Any thread may create sessions from
 * it. */
struct kz_tls_context;

/* Creates a context for KEY, which need not outlive the call. Returns NULL if memory runs out. */
struct kz_tls_context *kz_tls_context_create(const struct kz_key *key);
/* Destroys CONTEXT, which may be NULL. Its sessions must be destroyed first. */
void kz_tls_context_destroy(struct kz_tls_context *context);

struct kz_tls;

enum kz_tls_side {
    KZ_TLS_SERVER, /* The side that accepted the connection. */
    KZ_TLS_CLIENT,
};

/* Creates a session. Returns NULL if memory runs out. */
struct kz_tls *kz_tls_create(struct kz_tls_context *context, enum kz_tls_side side);
void kz_tls_destroy(struct kz_tls *tls); /* TLS may be NULL. */

/* The ciphertext received from the peer. Each call advances `bytes` past what it has consumed. */
struct kz_tls_input {
    const uint8_t *bytes;
    size_t size;
};

/* The ciphertext to send to the peer. Each call appends to the buffer and grows it as necessary.
 * The caller sends the bytes and resets `size` to 0, and eventually frees `bytes`. */
struct kz_tls_output {
    uint8_t *bytes;
    size_t size;
    size_t capacity;
};

/* Advances the handshake with the bytes in INPUT. A client starts the handshake with an empty
 * INPUT. The call consumes all of INPUT, except for bytes that follow the end of the handshake. A
 * whole handshake takes up to 0.5 ms.
 * Errors: KZ_MALFORMED if the peer aborted the handshake, does not support TLS 1.3, or did not
 * present an Ed25519 key; KZ_NO_MEMORY. */
enum kz_status kz_tls_handshake(struct kz_tls *tls, struct kz_tls_input *input,
                                struct kz_tls_output *output, struct kz_error *error);

/* Returns true if the handshake is complete. */
bool kz_tls_is_ready(const struct kz_tls *tls);

/* Returns the KZ_KEY_SIZE bytes of the peer's public key. The peer has proved that it holds the
 * private key. The bytes are valid from the end of the handshake until TLS is destroyed. */
const uint8_t *kz_tls_peer_key(const struct kz_tls *tls);

/* Decrypts up to CAPACITY bytes into OUT_PLAIN. If OUT_SIZE is less than CAPACITY, all of INPUT has
 * been consumed, and any incomplete record is buffered in the session. The handshake must be
 * complete.
 * Errors: KZ_MALFORMED if the peer violated the protocol or sent an alert; KZ_NO_MEMORY. */
enum kz_status kz_tls_read(struct kz_tls *tls, struct kz_tls_input *input,
                           struct kz_tls_output *output, uint8_t *out_plain, size_t capacity,
                           size_t *out_size, struct kz_error *error);

/* Returns true if only a part of a TLS record has been received. */
bool kz_tls_is_inside_record(const struct kz_tls *tls);

/* Encrypts SIZE bytes and appends them to OUTPUT, in records of up to 16 KiB. SIZE must not be 0,
 * and the handshake must be complete. Returns false if memory runs out. */
bool kz_tls_write(struct kz_tls *tls, const uint8_t *plain, size_t size,
                  struct kz_tls_output *output);

/* Appends a close_notify alert to OUTPUT, which signals to the peer that no more data follows. */
void kz_tls_shutdown(struct kz_tls *tls, struct kz_tls_output *output);

#endif
