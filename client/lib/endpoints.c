/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the node to connect to next, and the time of the attempt. After a redirect, the client
 * tries the leader's addresses, and otherwise all endpoints.
 *
 * The first TCP connection wins, even if nothing answers on it. An attempt therefore begins with
 * the addresses that are likely to work, and holds the others back for a moment. */
#include "client/lib/client.h"

#include <string.h>

/* The initial timeout from the start of a connection attempt until the node's WELCOME message. */
#define CONNECT_TIMEOUT_MS 2000
#define BACKOFF_FIRST_MS   20
#define BACKOFF_MAX_MS     500
#define DOUBLINGS_MAX      5
#define REDIRECT_MS        50 /* The minimum interval between two redirects. */
#define HEAD_START_MS      250

unsigned kz_endpoints_find(const struct kezek_client *client, const char *address)
{
    unsigned at = 0;
    while (at < client->endpoint_count && strcmp(client->endpoints[at], address) != 0)
        at++;
    return at;
}

static bool is_announced(const struct kz_trusted_cluster *cluster, const char *address)
{
    for (unsigned i = 0; i < cluster->count; i++)
        if (cluster->nodes[i].until == 0 && strcmp(cluster->nodes[i].client, address) == 0)
            return true;
    return false;
}

/* Makes ADDRESS an endpoint of NODE. Returns its bit, or 0 if there is no room. */
static uint32_t add(struct kezek_client *client, uint64_t node,
                    const char address[static KZ_ADDRESS_SIZE_MAX + 1])
{
    unsigned at = kz_endpoints_find(client, address);

    if (at == ENDPOINTS_MAX) return 0;
    memcpy(client->endpoints[at], address, KZ_ADDRESS_SIZE_MAX + 1);
    client->endpoint_nodes[at] = node;
    if (at == client->endpoint_count) client->endpoint_count++;
    return 1U << at;
}

void kz_endpoints_load_trusted(struct kezek_client *client)
{
    const struct kz_trusted_cluster *cluster = &client->trust_store.cluster;
    unsigned before = client->endpoint_count;

    if (client->has_file_endpoints) client->endpoint_count = 0;
    client->announced_endpoints = 0;
    for (const struct kz_trusted_node *node = cluster->nodes;
         node < cluster->nodes + cluster->count; node++) {
        bool is_named = kz_endpoints_find(client, node->own) < before ||
                        kz_endpoints_find(client, node->client) < before;
        if (node->until > 0 || !(client->has_file_endpoints || is_named)) continue;
        bool has_own = !is_announced(cluster, node->own);
        if (has_own) (void)add(client, node->id, node->own);
        uint32_t announced = add(client, node->id, node->client);
        if (has_own) client->announced_endpoints |= announced;
    }
    if (client->endpoint_count == 0) client->endpoint_count = before;
    client->failed_endpoints = 0;
}

void kz_endpoints_redirect(struct kezek_client *client)
{
    unsigned at = kz_endpoints_find(client, client->redirect);
    uint32_t spare = 1U << client->endpoint_count;
    uint32_t known = 1U << at;

    for (unsigned i = 0; i < client->endpoint_count; i++)
        if (client->endpoint_nodes[i] == client->welcome.leader) known |= 1U << i;
    /* If the redirect may fail, the other endpoints come before this follower. */
    if (known >= spare || (known & ~client->failed_endpoints) == 0) kz_endpoints_failed(client);
    if (strcmp(client->endpoints[at], client->redirect) != 0) client->failed_endpoints &= ~spare;
    memcpy(client->endpoints[at], client->redirect, KEZEK_ADDRESS_SIZE);
    /* Behind forwarded ports, a leader without a known endpoint may be at any of them. */
    client->endpoint = 0;
    client->leader_endpoints = known == spare ? 2 * spare - 1 : known;
    client->held_endpoints = known == spare ? spare - 1 : client->announced_endpoints | spare;
    if ((client->leader_endpoints & ~client->failed_endpoints) == 0)
        client->failed_endpoints &= ~known;
}

/* Selects the next endpoint that has not failed and is not yet part of the current attempt. Returns
 * false if there is none. */
static bool select_next(struct kezek_client *client)
{
    uint32_t left = ~(client->failed_endpoints | client->tried_endpoints);
    unsigned count = client->endpoint_count + client->was_redirected;

    if (client->was_redirected) left &= client->leader_endpoints;
    if (client->now_ms < client->held_until_ms) left &= ~client->held_endpoints;
    for (unsigned i = 0; i < count; i++) {
        unsigned at = (client->endpoint + i) % count;
        if ((left >> at & 1) == 0) continue;
        memcpy(client->address, client->endpoints[at], KEZEK_ADDRESS_SIZE);
        client->endpoint = at + 1;
        client->tried_endpoints |= 1U << at;
        return true;
    }
    return false;
}

/* Selects the first address of an attempt. If only held endpoints are left, it releases them. */
static bool select_likeliest(struct kezek_client *client)
{
    client->held_until_ms = client->held_endpoints == 0 ? 0 : client->now_ms + HEAD_START_MS;
    if (select_next(client)) return true;
    client->held_until_ms = 0;
    return select_next(client);
}

/* Begins a new attempt. If all endpoints have failed, they are tried again. */
static void select_first(struct kezek_client *client)
{
    client->was_redirected = client->redirect[0] != '\0';
    client->redirect[0] = '\0';
    client->tried_endpoints = 0;
    if (!client->was_redirected) client->held_endpoints = client->announced_endpoints;
    if (select_likeliest(client)) return;
    client->accepts_lagging = true;
    client->is_searching = false;
    client->failed_endpoints = 0;
    (void)select_likeliest(client);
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
    bool wants_more = client->phase == PHASE_CONNECTING && client->connects_to_all &&
                      client->dialing < ENDPOINTS_MAX;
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

void kz_endpoints_failed(struct kezek_client *client)
{
    client->failed_endpoints |= 1U << kz_endpoints_find(client, client->address);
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
