/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `endpoint health` and `endpoint status`. They query each node directly instead of
 * going through the leader. `endpoint health` shows the same information as the node's HTTP path
 * /readyz. If a node is unhealthy, the command polls it until it recovers or the timeout
 * expires. */
#include "client/cli/cli.h"
#include "client/lib/trust/cluster_file.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define TIMEOUT_MS   3000
#define POLL_MS      100 /* The interval between queries to an unhealthy node. */
#define DIGITS_SHOWN 8   /* The number of hex digits of the state hash that a table shows. */
#define LIST_SIZE    (KZ_TRUSTED_NODES_MAX * (KZ_ADDRESS_SIZE_MAX + 1) + 1)

struct probe {
    bool answered;
    bool healthy;
    uint64_t took_ms;
    struct kezek_status status;
    char trouble[1024];
};

static void ask(struct kezek_connection *connection, enum kezek_freshness freshness,
                struct probe *probe)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = freshness};
    const struct kezek_answer *answer = kezek_ask(connection, &question);

    probe->answered = answer->code == KEZEK_OK;
    if (probe->answered) probe->status = *answer->status;
    const char *trouble = probe->answered ? answer->status->health : answer->text;
    (void)snprintf(probe->trouble, sizeof probe->trouble, "%s", trouble == NULL ? "" : trouble);
}

/* Polls a node until it is healthy or TIMEOUT_MS has passed. A node of an older version does not
 * report its health. It counts as healthy if it answers a linearizable query, which proves that it
 * can reach a quorum. */
static void await_health(struct kezek_connection *connection, uint32_t timeout_ms,
                         struct probe *probe)
{
    const struct timespec pause = {.tv_nsec = POLL_MS * 1000000L};
    uint64_t deadline_ms = kezek_now_ms() + timeout_ms;

    for (;;) {
        ask(connection, KEZEK_LOCAL, probe);
        bool reports_health = probe->answered && probe->status.health != NULL;
        if (probe->answered && !reports_health) ask(connection, KEZEK_LINEARIZABLE, probe);
        probe->healthy = reports_health ? probe->status.ready : probe->answered;
        if (!reports_health || probe->healthy || kezek_now_ms() >= deadline_ms) return;
        (void)nanosleep(&pause, NULL);
    }
}

/* Queries the status or health of ENDPOINT. Reports an error and returns false if the connection
 * cannot be set up, for example because the address is invalid. */
static bool ask_endpoint(const struct cli *cli, const char *endpoint, bool for_health,
                         struct probe *probe)
{
    const struct kezek_options options = {
        sizeof options,
        .endpoints = endpoint,
        .cluster_file = cli->cluster_file,
        .key_file = cli->key_file,
        .timeout_ms = cli->timeout_ms != 0 ? cli->timeout_ms : TIMEOUT_MS,
        .any_node = true,
    };
    struct kezek_error error;
    *probe = (struct probe){.answered = false};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) {
        (void)kz_cli_fail(EXIT_USAGE, "%s", error.text);
        return false;
    }
    uint64_t start_ms = kezek_now_ms();
    if (for_health)
        await_health(connection, options.timeout_ms, probe);
    else
        ask(connection, KEZEK_LOCAL, probe);
    probe->took_ms = kezek_now_ms() - start_ms;
    kezek_disconnect(connection);
    return true;
}

/* Shortens a node's status row so that the table fits in 80 columns. Removes four less important
 * columns, and abbreviates the state hash. */
static void shorten(json_t *row)
{
    static const char *const left_out[] = {"leader", "last_index", "commit_index", "bytes"};
    const char *digest = json_string_value(json_object_get(row, "digest"));

    for (unsigned i = 0; i < sizeof left_out / sizeof left_out[0]; i++)
        (void)json_object_del(row, left_out[i]);
    if (digest != NULL) kz_cli_add(row, "digest", json_stringn(digest, DIGITS_SHOWN));
}

static json_t *status_row(const struct cli *cli, const char *endpoint, const struct probe *probe)
{
    json_t *row = json_object();
    json_t *value;
    const char *key;

    kz_cli_add(row, "endpoint", json_null());
    kz_cli_add_fields(cli, row, KZ_ITEM_STATUS, &probe->status,
                      "node role term leader last_index commit_index applied_index "
                      "waiting used_bytes:bytes digest",
                      0);
    if (!probe->answered) {
        json_object_foreach(row, key, value)(void)
            json_object_iter_set_new(row, json_object_key_to_iter(key), json_null());
        kz_cli_add(row, "role", json_string("unreachable"));
    }
    kz_cli_add(row, "endpoint", json_string(endpoint));
    if (cli->format == FORMAT_TABLE) shorten(row);
    return row;
}

static json_t *health_row(const struct cli *cli, const char *endpoint, const struct probe *probe)
{
    json_t *row = json_object();
    (void)cli;

    kz_cli_add(row, "endpoint", json_string(endpoint));
    kz_cli_add(row, "healthy", json_boolean(probe->healthy));
    kz_cli_add(row, "took_ms", json_integer((json_int_t)probe->took_ms));
    kz_cli_add(row, "trouble", probe->healthy ? json_null() : json_string(probe->trouble));
    return row;
}

/* Lists the client addresses of the nodes in the cluster file, separated by commas. Nodes that have
 * left the cluster are omitted. Reports an error and returns false if the file cannot be read. */
static bool list_from_cluster_file(const struct cli *cli, char out[static LIST_SIZE])
{
    struct kz_trusted_cluster cluster;
    struct kz_error error;
    size_t size = 0;

    if (kz_cluster_file_read(cli->cluster_file, &cluster, &error) != KZ_OK) {
        (void)kz_cli_fail(EXIT_USAGE, "%s", error.text);
        return false;
    }
    for (unsigned i = 0; i < cluster.count; i++) {
        if (cluster.nodes[i].until > 0) continue;
        size += (size_t)sprintf(out + size, "%s%s", size == 0 ? "" : ",", cluster.nodes[i].client);
    }
    return true;
}

/* Queries the cluster's current members, and writes their client addresses to OUT, separated by
 * commas. Unlike the addresses in the cluster file, these cannot be outdated. As a side effect,
 * libkezek stores the members' public keys. Returns false if the query fails or a member's address
 * is unknown. */
static bool list_members(struct kezek_connection *connection, char out[static LIST_SIZE])
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_MEMBERS};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    size_t size = 0;

    for (unsigned i = 0; answer->code == KEZEK_OK && i < answer->members->count; i++) {
        const char *address = answer->members->members[i].client;
        if (address[0] == '\0') return false; /* The member has never connected. */
        size += (size_t)sprintf(out + size, "%s%s", size == 0 ? "" : ",", address);
    }
    return size > 0;
}

static int each_endpoint(const struct cli *cli, bool for_health,
                         json_t *(*make_row)(const struct cli *cli, const char *endpoint,
                                             const struct probe *probe))
{
    char addresses[LIST_SIZE] = "";
    struct kezek_connection *connection = kz_cli_connect(cli, true, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    bool is_listed = cli->cluster_file != NULL && list_members(connection, addresses);
    kezek_disconnect(connection);

    if (cli->endpoints == NULL && !is_listed && !list_from_cluster_file(cli, addresses))
        return EXIT_USAGE;
    json_t *rows = json_array();
    bool all = true;
    bool lacks_leader = false;
    for (const char *next = cli->endpoints == NULL ? addresses : cli->endpoints; *next != '\0';) {
        char endpoint[KEZEK_ADDRESS_SIZE];
        struct probe probe;
        size_t size = strcspn(next, ",");
        (void)snprintf(endpoint, sizeof endpoint, "%.*s", (int)size, next);
        if (!ask_endpoint(cli, endpoint, for_health, &probe)) {
            json_decref(rows);
            return EXIT_USAGE;
        }
        all = all && (for_health ? probe.healthy : probe.answered);
        lacks_leader |= for_health && !probe.healthy && probe.answered && probe.status.leader == 0;
        (void)json_array_append_new(rows, make_row(cli, endpoint, &probe));
        next += size + (next[size] == ',');
    }
    (void)kz_cli_print(cli, rows, false);
    if (lacks_leader) (void)fputs(QUORUM_LOST_HINT "\n", stderr);
    return all ? EXIT_OK : EXIT_UNAVAILABLE;
}

int kz_cli_endpoint_health(const struct cli *cli, const struct subcommand *self)
{
    (void)self;
    return each_endpoint(cli, true, health_row);
}

int kz_cli_endpoint_status(const struct cli *cli, const struct subcommand *self)
{
    (void)self;
    return each_endpoint(cli, false, status_row);
}
