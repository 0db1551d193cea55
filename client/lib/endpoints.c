/* SPDX-License-Identifier: Apache-2.0 */
/* Which node to connect to next: the leader when it is known, else the endpoints in turn. */
#include "client/lib/client.h"

#include <string.h>

#define PATIENCE_MS      2000 /* for the first connection, from the dialing to the greeting */
#define BACKOFF_FIRST_MS 20
#define BACKOFF_MAX_MS   500
#define DOUBLINGS_MAX    5
#define REDIRECT_MS      50 /* from one redirect to the next */

void kz_endpoints_take_known(struct kezek_client *client)
{
    const struct kz_trusted_cluster *cluster = &client->known.cluster;
    unsigned count = 0;

    for (unsigned i = 0; i < cluster->count && count < ENDPOINTS_MAX; i++) {
        const struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until == 0) memcpy(client->endpoints[count++], node->client, sizeof node->client);
    }
    if (count == 0) return;
    client->endpoint_count = count;
    client->endpoint %= count;
    client->useless = 0;
}

/* Takes the next endpoint that may be of use and was not named yet. Returns: false: there is none.
 */
static bool take(struct kezek_client *client)
{
    for (unsigned i = 0; i < client->endpoint_count; i++) {
        unsigned at = (client->endpoint + i) % client->endpoint_count;
        if (((client->useless | client->named) >> at & 1) != 0) continue;
        memcpy(client->address, client->endpoints[at], KEZEK_ADDRESS_SIZE);
        client->endpoint = (at + 1) % client->endpoint_count;
        client->named |= 1U << at;
        return true;
    }
    return false;
}

/* Takes the first address of a new attempt: the leader's when a node named it. */
static void take_first(struct kezek_client *client)
{
    client->was_redirected = client->redirect[0] != '\0';
    client->named = 0;
    if (client->was_redirected) {
        memcpy(client->address, client->redirect, KEZEK_ADDRESS_SIZE);
        client->redirect[0] = '\0';
    } else if (!take(client)) {
        client->settles = true;
        client->is_looking = false;
        client->useless = 0;
        (void)take(client);
    }
}

/* Returns: how long the I/O may take from connecting to the node's greeting. */
static uint64_t patience_ms(const struct kezek_client *client)
{
    uint64_t half = client->options.timeout_ms / 2; /* a silent node leaves time for another one */
    uint64_t patience = half < PATIENCE_MS ? half : PATIENCE_MS;

    /* Perhaps the way is long: then each connection gets twice the time of the one before. */
    for (unsigned i = 0; i < client->late && patience < client->options.timeout_ms; i++)
        patience *= 2;
    return patience < client->options.timeout_ms ? patience : client->options.timeout_ms;
}

void kezek_client_race(struct kezek_client *client)
{
    if (client != NULL) client->races = true;
}

enum kezek_want kezek_client_want(struct kezek_client *client, char out_address[KEZEK_ADDRESS_SIZE])
{
    if (client == NULL || out_address == NULL) return KEZEK_WANT_NOTHING;
    if (client->phase == PHASE_CLOSING) {
        client->phase = PHASE_CLOSED;
        return KEZEK_WANT_CLOSE;
    }
    bool takes_more = client->phase == PHASE_CONNECTING && client->races && !client->was_redirected;
    if (client->phase == PHASE_IDLE && client->now_ms >= client->until_ms) {
        take_first(client);
        client->phase = PHASE_CONNECTING;
        client->dialing = 0;
        client->dialed_ms = client->now_ms;
        client->until_ms = client->now_ms + patience_ms(client);
    } else if (!takes_more || !take(client)) {
        return KEZEK_WANT_NOTHING;
    }
    client->dialing++;
    memcpy(out_address, client->address, KEZEK_ADDRESS_SIZE);
    return KEZEK_WANT_CONNECT;
}

/* Returns: which endpoint has the present address; their count if none has. */
static unsigned find_present(const struct kezek_client *client)
{
    unsigned at = 0;
    while (at < client->endpoint_count && strcmp(client->endpoints[at], client->address) != 0)
        at++;
    return at;
}

void kz_endpoints_failed(struct kezek_client *client)
{
    unsigned at = find_present(client);
    if (at < client->endpoint_count) client->useless |= 1U << at;
}

void kz_endpoints_prefer_present(struct kezek_client *client)
{
    unsigned at = find_present(client);
    if (at < client->endpoint_count) client->endpoint = at;
}

static uint64_t backoff_ms(const struct kezek_client *client)
{
    /* The first round over all endpoints is at once: one of them is likely to be alive. */
    unsigned rounds = client->failures / client->endpoint_count;
    if (rounds == 0) return 0;

    uint64_t wait = BACKOFF_FIRST_MS << (rounds < DOUBLINGS_MAX ? rounds : DOUBLINGS_MAX);
    return wait < BACKOFF_MAX_MS ? wait : BACKOFF_MAX_MS;
}

void kz_endpoints_schedule(struct kezek_client *client)
{
    if (client->redirect[0] == '\0') {
        client->until_ms = client->now_ms + backoff_ms(client);
        return;
    }
    /* At once, but between elections two nodes may each name the other for a while. */
    uint64_t earliest = client->redirected_ms + REDIRECT_MS;
    client->until_ms = client->now_ms > earliest ? client->now_ms : earliest;
    client->redirected_ms = client->until_ms;
}
