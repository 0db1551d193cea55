/* SPDX-License-Identifier: Apache-2.0 */
/* Concurrent queries to several endpoints, on one thread. */
#include "client/cli/endpoints/endpoint_set.h"

#include "client/lib/client_lifecycle.h"
#include "statemachine/base/assert.h"

#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

void kz_endpoint_set_add(struct kz_endpoint_set *set, uint64_t node, const char *address)
{
    KZ_ASSERT(set->count < KZ_ENDPOINTS_MAX);
    struct kz_endpoint *endpoint = &set->endpoints[set->count++];

    *endpoint = (struct kz_endpoint){.node = node};
    (void)snprintf(endpoint->address, sizeof endpoint->address, "%s", address);
}

static void add_named(struct kz_endpoint_set *set, const char *list)
{
    while (*list != '\0') {
        char address[KEZEK_ADDRESS_SIZE];
        size_t size = strcspn(list, ",");
        (void)snprintf(address, sizeof address, "%.*s", (int)size, list);
        kz_endpoint_set_add(set, 0, address);
        list += size + (list[size] == ',');
    }
}

static void add_trusted(struct kz_endpoint_set *set, const struct kz_trusted_cluster *cluster)
{
    for (unsigned i = 0; i < cluster->count; i++) {
        const struct kz_trusted_node *node = &cluster->nodes[i];
        if (node->until == 0) kz_endpoint_set_add(set, node->id, node->own);
    }
}

bool kz_endpoint_set_init(struct kz_endpoint_set *set, const struct cli *cli)
{
    /* This client validates the options and reads the files. It sends nothing. */
    struct kezek_connection *connection = kz_cli_connect(cli, true, 0);
    if (connection == NULL) return false;

    set->count = 0;
    if (cli->endpoints != NULL) add_named(set, cli->endpoints);
    if (set->count == 0) add_trusted(set, kz_client_cluster(kezek_connection_client(connection)));
    kezek_disconnect(connection);
    return true;
}

bool kz_endpoint_set_open(struct kz_endpoint_set *set, const struct cli *cli, uint32_t timeout_ms)
{
    struct cli single = *cli;

    for (unsigned i = 0; i < set->count; i++) {
        struct kz_endpoint *endpoint = &set->endpoints[i];
        if (endpoint->address[0] == '\0') continue;
        single.endpoints = endpoint->address;
        endpoint->connection = kz_cli_connect(&single, true, timeout_ms);
        if (endpoint->connection == NULL) {
            kz_endpoint_set_close(set);
            return false;
        }
    }
    return true;
}

void kz_endpoint_set_close(struct kz_endpoint_set *set)
{
    for (unsigned i = 0; i < set->count; i++) {
        kezek_disconnect(set->endpoints[i].connection);
        set->endpoints[i].connection = NULL;
    }
}

void kz_endpoint_ask(const struct kz_endpoint *endpoint, const struct kezek_question *question,
                     kezek_answer_callback callback, void *data)
{
    struct kezek_answer failure = {.code = KEZEK_UNAVAILABLE};
    struct kezek_error error;

    if (endpoint->connection == NULL) {
        (void)snprintf(failure.text, sizeof failure.text,
                       "the address of node %llu is unknown, because it has not connected to the "
                       "others; start it",
                       (unsigned long long)endpoint->node);
    } else {
        struct kezek_client *client = kezek_connection_client(endpoint->connection);
        if (kezek_client_ask(client, question, callback, data, &error) == KEZEK_OK) return;
        (void)snprintf(failure.text, sizeof failure.text, "%s", error.text);
    }
    callback(data, &failure);
}

static bool is_waiting(const struct kz_endpoint *endpoint)
{
    return kezek_client_waiting(kezek_connection_client(endpoint->connection)) > 0;
}

bool kz_endpoint_set_turn(const struct kz_endpoint_set *set)
{
    struct pollfd polled[KZ_ENDPOINTS_MAX];
    nfds_t count = 0;
    int wait_ms = INT_MAX;

    for (unsigned i = 0; i < set->count; i++) {
        const struct kz_endpoint *endpoint = &set->endpoints[i];
        if (!is_waiting(endpoint)) continue;
        int own_ms = kezek_connection_pollfd(endpoint->connection, &polled[count++]);
        if (!is_waiting(endpoint)) own_ms = 0; /* That call has completed the query. */
        if (own_ms < wait_ms) wait_ms = own_ms;
    }
    if (count == 0) return false;

    (void)poll(polled, count, wait_ms);
    for (unsigned i = 0; i < set->count; i++)
        if (is_waiting(&set->endpoints[i])) kezek_connection_turn(set->endpoints[i].connection, 0);
    return true;
}
