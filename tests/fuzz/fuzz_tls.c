/* SPDX-License-Identifier: Apache-2.0 */
/* A session with another side that does as the input says. Each step is a byte: its lower two bits
 * say what happens, the others how much of it.
 *
 *   0 the client's bytes reach the server      1 the server's bytes reach the client
 *   2 one of them is changed on the way        3 a side writes
 *
 * Whatever happens, a side reads what the other wrote or nothing, and an error ends its session. */
#include "statemachine/base/assert.h"
#include "tests/client/common/crypto/pair.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define ROOM 32768

static const uint8_t TEXT[ROOM];
static uint8_t plain[ROOM];

/* Returns: whether TO's session goes on. */
static bool carry(struct side *from, struct side *to, size_t size)
{
    if (size > from->output.size) size = from->output.size;
    while (!kz_tls_is_ready(to->tls)) {
        size_t before = from->output.size;
        if (pair_carry(from, to, size, NULL) != KZ_OK) return false;
        size -= before - from->output.size;
        if (size == 0) return true;
    }
    struct kz_tls_input input = {from->output.bytes, size};
    size_t got = 0;
    if (kz_tls_read(to->tls, &input, &to->output, plain, ROOM, &got, NULL) != KZ_OK) return false;
    KZ_ASSERT(got < ROOM || input.size == 0);
    KZ_ASSERT(memcmp(plain, TEXT, got) == 0);
    from->output.size -= size;
    memmove(from->output.bytes, from->output.bytes + size, from->output.size);
    return true;
}

static bool step(struct pair *pair, uint8_t what, size_t amount)
{
    struct side *side = (amount & 1) != 0 ? &pair->server : &pair->client;

    switch (what) {
    case 0: return carry(&pair->client, &pair->server, amount * amount);
    case 1: return carry(&pair->server, &pair->client, amount * amount);
    case 2:
        if (side->output.size > amount) side->output.bytes[amount] ^= (uint8_t)(1 + amount);
        return true;
    default:
        if (!kz_tls_is_ready(side->tls) || side->output.size > ROOM) return true;
        if (amount > 60) kz_tls_shutdown(side->tls, &side->output);
        return amount > 60 || kz_tls_write(side->tls, TEXT, 1 + amount * 64, &side->output);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct pair pair;
    bool goes_on;

    if (pair.server.key == NULL) {
        pair_init(&pair);
    } else {
        pair_renew(&pair);
    }
    goes_on = carry(&pair.server, &pair.client, 0);
    for (size_t i = 0; i < size && goes_on; i++)
        goes_on = step(&pair, data[i] & 3, data[i] >> 2);
    return 0;
}
