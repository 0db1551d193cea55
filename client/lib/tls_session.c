/* SPDX-License-Identifier: Apache-2.0 */
/* The TLS session of the current connection. It converts between the client's plaintext buffers and
 * the bytes on the wire. HELLO stays in the output buffer until the handshake is complete. */
#include "client/lib/client.h"

#define RECORD_SIZE (16 * 1024) /* The maximum plaintext size of a TLS record. */
/* The most plaintext that is encrypted at a time. This limits the work that is wasted if the
 * connection fails. */
#define ENCRYPT_SIZE_MAX (256 * 1024)

enum kz_status kz_session_begin(struct kezek_client *client, struct kz_error *error)
{
    struct kz_tls_input nothing = {NULL, 0};

    client->tls = kz_tls_create(client->tls_context, KZ_TLS_CLIENT);
    if (client->tls == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");
    return kz_tls_handshake(client->tls, &nothing, &client->ciphertext, error);
}

void kz_session_end(struct kezek_client *client)
{
    kz_tls_destroy(client->tls);
    client->tls = NULL;
    client->ciphertext.size = 0;
    client->ciphertext_sent = 0;
}

enum kz_status kz_session_receive(struct kezek_client *client, const uint8_t *bytes, size_t size,
                                  struct kz_error *error)
{
    struct kz_tls *tls = client->tls;
    struct kz_tls_input input = {bytes, size};
    size_t got = RECORD_SIZE;
    enum kz_status status = KZ_OK;

    if (!kz_tls_is_ready(tls)) status = kz_tls_handshake(tls, &input, &client->ciphertext, error);
    while (status == KZ_OK && kz_tls_is_ready(tls) && got == RECORD_SIZE) {
        uint8_t *space = kz_buffer_reserve(&client->input, RECORD_SIZE);
        if (space == NULL) return kz_error_set(error, KZ_NO_MEMORY, "out of memory");
        status = kz_tls_read(tls, &input, &client->ciphertext, space, RECORD_SIZE, &got, error);
        if (status == KZ_OK) kz_buffer_added(&client->input, got);
    }
    return status;
}

size_t kz_session_output(struct kezek_client *client, const uint8_t **out_bytes)
{
    struct kz_tls_output *ciphertext = &client->ciphertext;
    size_t size = kz_buffer_size(&client->output);

    if (client->ciphertext_sent == ciphertext->size) {
        ciphertext->size = 0;
        client->ciphertext_sent = 0;
        if (size > ENCRYPT_SIZE_MAX) size = ENCRYPT_SIZE_MAX;
        if (size > 0 && client->tls != NULL && kz_tls_is_ready(client->tls) &&
            kz_tls_write(client->tls, kz_buffer_start(&client->output), size, ciphertext))
            kz_buffer_consume(&client->output, size);
    }
    if (ciphertext->size == 0) return 0;
    *out_bytes = ciphertext->bytes + client->ciphertext_sent;
    return ciphertext->size - client->ciphertext_sent;
}
