/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the node to connect to next, and the time of the attempt. The client goes to the leader
 * if it was redirected there, and otherwise tries the endpoints in turn. */
#include "client/lib/client.h"

#include <string.h>

/* The initial timeout from the start of a connection attempt until the node's WELCOME message. */
#define CONNECT_TIMEOUT_MS 2000
#define BACKOFF_FIRST_MS   20
#define BACKOFF_MAX_MS     500
#define DOUBLINGS_MAX      5
#define REDIRECT_MS        50 /* The minimum interval between two redirects. */

void kz_endpoints_load_trusted(struct kezek_client *client)
{
    const struct kz_trusted_cluster *cluster = &client->trust_store.cluster;
    unsigned count = 0;

    for (unsigned i = 0; i < cluster->count && count < ENDPOINTS_MAX; i++) {
        const struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until == 0) memcpy(client->endpoints[count++], node->client, sizeof node->client);
    }
    if (count == 0) return;
    client->endpoint_count = count;
    client->endpoint %= count;
    client->failed_endpoints = 0;
}

/* Selects the next endpoint that has not failed and is not yet part of the current attempt. Returns
 * false if there is none. */
static bool select_next(struct kezek_client *client)
{
    for (unsigned i = 0; i < client->endpoint_count; i++) {
        unsigned at = (client->endpoint + i) % client->endpoint_count;
        if (((client->failed_endpoints | client->tried_endpoints) >> at & 1) != 0) continue;
        memcpy(client->address, client->endpoints[at], KEZEK_ADDRESS_SIZE);
        client->endpoint = (at + 1) % client->endpoint_count;
        client->tried_endpoints |= 1U << at;
        return true;
    }
    return false;
}

/* Selects the first address of a new attempt. After a redirect, this is the leader's address. */
static void select_first(struct kezek_client *client)
{
    client->was_redirected = client->redirect[0] != '\0';
    client->tried_endpoints = 0;
    if (client->was_redirected) {
        memcpy(client->address, client->redirect, KEZEK_ADDRESS_SIZE);
        client->redirect[0] = '\0';
    } else if (!select_next(client)) {
        client->accepts_lagging = true;
        client->is_searching = false;
        client->failed_endpoints = 0;
        (void)select_next(client);
    }
}

/* Returns the time that a connection attempt may take, from its start until the node's WELCOME
 * message arrives. */
static uint64_t connect_timeout_ms(const struct kezek_client *client)
{
    uint64_t half = client->options.timeout_ms / 2; /* Leaves time to try a second node. */
    uint64_t timeout = half < CONNECT_TIMEOUT_MS ? half : CONNECT_TIMEOUT_MS;

    /* The network may be slow, so each attempt that times out doubles the timeout of the next
     * one. */
    for (unsigned i = 0; i < client->connect_timeouts && timeout < client->options.timeout_ms; i++)
        timeout *= 2;
    return timeout < client->options.timeout_ms ? timeout : client->options.timeout_ms;
}

void kezek_client_race(struct kezek_client *client)
{
    if (client != NULL) client->connects_to_all = true;
}

static enum kezek_want next_action(struct kezek_client *client, char *out_address)
{
    if (client->phase == PHASE_CLOSING) {
        client->phase = PHASE_CLOSED;
        return KEZEK_WANT_CLOSE;
    }
    bool wants_more =
        client->phase == PHASE_CONNECTING && client->connects_to_all && !client->was_redirected;
    if (client->phase == PHASE_IDLE && client->now_ms >= client->until_ms) {
        select_first(client);
        client->phase = PHASE_CONNECTING;
        client->dialing = 0;
        client->dialed_ms = client->now_ms;
        client->until_ms = client->now_ms + connect_timeout_ms(client);
    } else if (!wants_more || !select_next(client)) {
        return KEZEK_WANT_NOTHING;
    }
    client->dialing++;
    memcpy(out_address, client->address, KEZEK_ADDRESS_SIZE);
    return KEZEK_WANT_CONNECT;
}

enum kezek_want kezek_client_want(struct kezek_client *client, char out_address[KEZEK_ADDRESS_SIZE])
{
    if (out_address == NULL || !kz_client_enter(client)) return KEZEK_WANT_NOTHING;
    enum kezek_want want = next_action(client, out_address);
    kz_guard_leave(&client->guard);
    return want;
}

/* Returns the index of the endpoint with the current address, or `endpoint_count` if there is
 * none. */
static unsigned find_current(const struct kezek_client *client)
{
    unsigned at = 0;
    while (at < client->endpoint_count && strcmp(client->endpoints[at], client->address) != 0)
        at++;
    return at;
}

void kz_endpoints_failed(struct kezek_client *client)
{
    unsigned at = find_current(client);
    if (at < client->endpoint_count) client->failed_endpoints |= 1U << at;
}

void kz_endpoints_prefer_current(struct kezek_client *client)
{
    unsigned at = find_current(client);
    if (at < client->endpoint_count) client->endpoint = at;
}

static uint64_t backoff_ms(const struct kezek_client *client)
{
    /* Each endpoint is first tried once without a delay, because one of them is probably up. */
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
    /* A redirect is normally followed at once. Redirects are rate-limited because, around an
     * election, two nodes may each name the other as the leader for a while. */
    uint64_t earliest = client->redirected_ms + REDIRECT_MS;
    client->until_ms = client->now_ms > earliest ? client->now_ms : earliest;
    client->redirected_ms = client->until_ms;
}
