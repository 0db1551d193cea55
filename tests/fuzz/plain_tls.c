/* SPDX-License-Identifier: Apache-2.0 */
/* client/common/crypto/tls.h without TLS: what goes in comes out. A target that is linked with it
 * fuzzes what lies above TLS, without a handshake in each run. */
#include "client/common/crypto/tls.h"

#include <stdlib.h>
#include <string.h>

struct kz_tls {
    bool is_ready;
};

struct kz_tls_context {
    char unused;
};

static struct kz_tls_context context;

struct kz_tls_context *kz_tls_context_create(const struct kz_key *key)
{
    (void)key;
    return &context;
}

void kz_tls_context_destroy(struct kz_tls_context *unused)
{
    (void)unused;
}

struct kz_tls *kz_tls_create(struct kz_tls_context *unused, enum kz_tls_side side)
{
    (void)unused;
    (void)side;
    return calloc(1, sizeof(struct kz_tls));
}

void kz_tls_destroy(struct kz_tls *tls)
{
    free(tls);
}

enum kz_status kz_tls_handshake(struct kz_tls *tls, struct kz_tls_input *input,
                                struct kz_tls_output *output, struct kz_error *error)
{
    (void)input;
    (void)output;
    (void)error;
    tls->is_ready = true;
    return KZ_OK;
}

bool kz_tls_is_ready(const struct kz_tls *tls)
{
    return tls->is_ready;
}

const uint8_t *kz_tls_peer_key(const struct kz_tls *tls)
{
    static const uint8_t key[KZ_KEY_SIZE] = {1};
    (void)tls;
    return key;
}

enum kz_status kz_tls_read(struct kz_tls *tls, struct kz_tls_input *input,
                           struct kz_tls_output *output, uint8_t *out_plain, size_t room,
                           size_t *out_size, struct kz_error *error)
{
    (void)tls;
    (void)output;
    (void)error;
    *out_size = input->size < room ? input->size : room;
    if (*out_size > 0) memcpy(out_plain, input->bytes, *out_size);
    input->bytes += *out_size;
    input->size -= *out_size;
    return KZ_OK;
}

bool kz_tls_write(struct kz_tls *tls, const uint8_t *plain, size_t size,
                  struct kz_tls_output *output)
{
    uint8_t *bytes = realloc(output->bytes, output->size + size);
    (void)tls;
    if (bytes == NULL) return false;
    memcpy(bytes + output->size, plain, size);
    output->bytes = bytes;
    output->size += size;
    output->capacity = output->size;
    return true;
}
