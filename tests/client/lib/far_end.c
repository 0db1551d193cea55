/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/client/lib/far_end.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

#define PART_SIZE 16384

static struct {
    struct kz_key *key;
    struct kz_tls_context *context;
} keys[FAR_END_KEYS];

static void make_key(unsigned number)
{
    if (keys[number].key != NULL) return;
    keys[number].key = kz_key_create();
    KZ_ASSERT(keys[number].key != NULL);
    keys[number].context = kz_tls_context_create(keys[number].key);
    KZ_ASSERT(keys[number].context != NULL);
}

const uint8_t *far_end_key(unsigned number)
{
    make_key(number);
    return kz_key_public(keys[number].key);
}

void far_end_finish(struct far_end *end)
{
    kz_tls_destroy(end->tls);
    kz_buffer_finish(&end->plain);
    free(end->travelling.bytes);
    *end = (struct far_end){.tls = NULL};
}

void far_end_begin(struct far_end *end, unsigned number)
{
    make_key(number);
    far_end_finish(end);
    end->tls = kz_tls_create(keys[number].context, KZ_TLS_SERVER);
    KZ_ASSERT(end->tls != NULL);
}

void far_end_take(struct far_end *end, const uint8_t *bytes, size_t size)
{
    struct kz_tls_input input = {bytes, size};
    size_t got = PART_SIZE;

    if (!kz_tls_is_ready(end->tls))
        KZ_ASSERT(kz_tls_handshake(end->tls, &input, &end->travelling, NULL) == KZ_OK);
    while (kz_tls_is_ready(end->tls) && got == PART_SIZE) {
        uint8_t *room = kz_buffer_reserve(&end->plain, PART_SIZE);
        KZ_ASSERT(room != NULL);
        KZ_ASSERT(kz_tls_read(end->tls, &input, &end->travelling, room, PART_SIZE, &got, NULL) ==
                  KZ_OK);
        kz_buffer_added(&end->plain, got);
    }
}

void far_end_say(struct far_end *end, const uint8_t *plain, size_t size)
{
    KZ_ASSERT(kz_tls_write(end->tls, plain, size, &end->travelling));
}

void far_end_exchange(struct far_end *end, struct kezek_client *client, uint64_t now_ms)
{
    const uint8_t *bytes;
    size_t size;

    while ((size = kezek_client_output(client, &bytes)) > 0 || end->travelling.size > 0) {
        if (size > 0) far_end_take(end, bytes, size);
        kezek_client_on_sent(client, size);
        size = end->travelling.size;
        end->travelling.size = 0;
        if (size > 0) kezek_client_on_bytes(client, now_ms, end->travelling.bytes, size);
    }
}
