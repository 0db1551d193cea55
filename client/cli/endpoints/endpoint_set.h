/* SPDX-License-Identifier: Apache-2.0 */
/* A set of endpoints with one connection each. They are queried concurrently, so that a node that
 * hangs delays no other. */
#ifndef KZ_CLI_ENDPOINT_SET_H
#define KZ_CLI_ENDPOINT_SET_H

#include "client/cli/cli.h"
#include "client/lib/trust/cluster_file.h"

#include <kezek/kezek_client.h>

#define KZ_ENDPOINTS_MAX KZ_TRUSTED_NODES_MAX

struct kz_endpoint {
    uint64_t node;                    /* The member's id, or 0 if the user named the endpoint. */
    char address[KEZEK_ADDRESS_SIZE]; /* Empty for a member that has never connected. */
    struct kezek_connection *connection;
};

struct kz_endpoint_set {
    unsigned count;
    struct kz_endpoint endpoints[KZ_ENDPOINTS_MAX];
};

/* Lists the endpoints that the user named, or else the nodes of the cluster file with its saved
 * updates. Reports an error and returns false if an option or a file is invalid. */
bool kz_endpoint_set_init(struct kz_endpoint_set *set, const struct cli *cli);

void kz_endpoint_set_add(struct kz_endpoint_set *set, uint64_t node, const char *address);

/* Creates the connections. Reports an error and returns false if that fails. */
bool kz_endpoint_set_open(struct kz_endpoint_set *set, const struct cli *cli, uint32_t timeout_ms);

/* Closes the connections. The callbacks of unanswered queries get KEZEK_CLOSED. */
void kz_endpoint_set_close(struct kz_endpoint_set *set);

/* Starts a query. CALLBACK is called exactly once, and at once if the query cannot be started. */
void kz_endpoint_ask(const struct kz_endpoint *endpoint, const struct kezek_question *question,
                     kezek_answer_callback callback, void *data);

/* Waits for the next event of any connection, and handles it. Returns false if no query is
 * unanswered. */
bool kz_endpoint_set_turn(const struct kz_endpoint_set *set);

#endif
