/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/client/common/crypto/pair.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

static void renew_side(struct side *side, enum kz_tls_side which)
{
    kz_tls_destroy(side->tls);
    side->tls = kz_tls_create(side->context, which);
    side->output.size = 0;
    KZ_ASSERT(side->tls != NULL);
}

static void init_side(struct side *side, enum kz_tls_side which)
{
    *side = (struct side){.key = kz_key_create()};
    side->context = kz_tls_context_create(side->key);
    KZ_ASSERT(side->context != NULL);
    renew_side(side, which);
}

void pair_init(struct pair *pair)
{
    init_side(&pair->server, KZ_TLS_SERVER);
    init_side(&pair->client, KZ_TLS_CLIENT);
}

void pair_renew(struct pair *pair)
{
    renew_side(&pair->server, KZ_TLS_SERVER);
    renew_side(&pair->client, KZ_TLS_CLIENT);
}

static void finish_side(struct side *side)
{
    kz_tls_destroy(side->tls);
    kz_tls_context_destroy(side->context);
    kz_key_destroy(side->key);
    free(side->output.bytes);
}

void pair_finish(struct pair *pair)
{
    finish_side(&pair->server);
    finish_side(&pair->client);
}

static void drop_sent(struct side *side, size_t size)
{
    side->output.size -= size;
    if (size > 0) memmove(side->output.bytes, side->output.bytes + size, side->output.size);
}

enum kz_status pair_carry(struct side *from, struct side *to, size_t size, struct kz_error *error)
{
    struct kz_tls_input input = {from->output.bytes, size};
    enum kz_status status = kz_tls_handshake(to->tls, &input, &to->output, error);

    drop_sent(from, size - input.size);
    return status;
}

void pair_connect(struct pair *pair)
{
    struct side *server = &pair->server;
    struct side *client = &pair->client;

    KZ_ASSERT(pair_carry(server, client, 0, NULL) == KZ_OK);
    KZ_ASSERT(pair_carry(client, server, client->output.size, NULL) == KZ_OK);
    KZ_ASSERT(pair_carry(server, client, server->output.size, NULL) == KZ_OK);
    KZ_ASSERT(pair_carry(client, server, client->output.size, NULL) == KZ_OK);
    KZ_ASSERT(kz_tls_is_ready(server->tls) && kz_tls_is_ready(client->tls));
}

size_t pair_read(struct side *from, struct side *to, size_t size, uint8_t *out_plain, size_t room)
{
    struct kz_tls_input input = {from->output.bytes, size};
    size_t got = 0;
    enum kz_status status = kz_tls_read(to->tls, &input, &to->output, out_plain, room, &got, NULL);

    KZ_ASSERT(status == KZ_OK);
    KZ_ASSERT(got == room || input.size == 0);
    drop_sent(from, size - input.size);
    return got;
}
