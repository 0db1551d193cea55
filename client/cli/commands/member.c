/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `member list`, `member add`, `member update`, `member promote`, `member remove` and
 * `leader move`. */
#include "client/cli/commands/member_common.h"

#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

#define CONNECT_ATTEMPTS 12
#define CONNECT_POLL_MS  250

/* ---- list ---- */

static json_t *key_of(const struct kezek_member *member)
{
    static const uint8_t none[sizeof member->key];
    bool is_known = memcmp(member->key, none, sizeof none) != 0;
    return is_known ? kz_cli_hex(member->key, sizeof member->key) : json_null();
}

static json_t *member_row(const struct kezek_members *members, const struct kezek_member *member,
                          bool is_table)
{
    bool leader_answers = members->node == members->leader;
    uint64_t behind = members->last_index > member->match ? members->last_index - member->match : 0;
    json_t *row = json_object();

    kz_cli_add(row, "id", json_integer((json_int_t)member->id));
    kz_cli_add(row, "role", json_string(member->role));
    kz_cli_add(row, "leader", json_boolean(member->id == members->leader));
    kz_cli_add(row, "connected", json_boolean(member->connected));
    if (!is_table) { /* Omitted from tables, which must fit in 80 columns. */
        kz_cli_add(row, "match",
                   leader_answers ? json_integer((json_int_t)member->match) : json_null());
    }
    kz_cli_add(row, "behind", leader_answers ? json_integer((json_int_t)behind) : json_null());
    kz_cli_add(row, "peer", json_string(member->peer));
    kz_cli_add(row, "client", json_string(member->client));
    if (!is_table) kz_cli_add(row, "key", key_of(member));
    bool has_round_trip = member->connected && member->round_trip_ms > 0;
    kz_cli_add(row, "rtt_ms",
               has_round_trip ? json_integer((json_int_t)member->round_trip_ms) : json_null());
    return row;
}

int kz_cli_member_list(const struct cli *cli, const struct subcommand *self)
{
    struct member_list list;
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, MEMBER_TIMEOUT_MS);
    (void)self;
    if (connection == NULL) return EXIT_USAGE;

    int code = kz_member_finish(connection, cli, kz_member_fetch_list(connection, cli, &list));
    if (code != EXIT_OK) return code;

    json_t *rows = json_array();
    for (uint32_t i = 0; i < list.members.count; i++)
        (void)json_array_append_new(
            rows, member_row(&list.members, &list.items[i], cli->format == FORMAT_TABLE));
    return kz_cli_print(cli, rows, false);
}

/* ---- promote, remove ---- */

/* Checks that the node ID is a member of the cluster. The leader reports success for the removal of
 * an unknown node, so without this check a mistyped ID would go unnoticed. Reports any error, and
 * returns an exit code. */
static int check_member(struct kezek_connection *connection, const struct cli *cli, uint64_t id)
{
    struct member_list list;
    int code = kz_member_fetch_list(connection, cli, &list);
    if (code != EXIT_OK || kz_member_find(&list, id) != NULL) return code;
    return kz_cli_fail(EXIT_NOT_FOUND, "the cluster has no member %llu", (unsigned long long)id);
}

/* Prints a warning if the number of voters is even. Such a cluster tolerates no more failures than
 * one with one voter fewer. */
static void warn_of_even_voters(struct kezek_connection *connection, const struct cli *cli)
{
    struct member_list list;
    unsigned voters = 0;
    if (kz_member_fetch_list(connection, cli, &list) != EXIT_OK) return;
    for (uint32_t i = 0; i < list.members.count; i++)
        voters += strcmp(list.items[i].role, "voter") == 0;
    if (voters == 0 || voters % 2 == 1) return;
    (void)fprintf(stderr,
                  "the cluster now has %u voters and tolerates the loss of %u, the same as with "
                  "%u. An odd number is better: promote another node, or remove one\n",
                  voters, voters / 2 - 1, voters - 1);
}

static int change_one(const struct cli *cli, const struct subcommand *self,
                      struct kezek_change change, const char *role)
{
    struct kezek_changed changed = {.index = 0};
    if (!kz_member_number(cli, self, "node", &change.node)) return EXIT_USAGE;

    struct kezek_connection *connection = kz_cli_connect(cli, false, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = EXIT_OK;
    if (change.what == KEZEK_MEMBER_REMOVE) code = check_member(connection, cli, change.node);
    if (code == EXIT_OK) code = kz_member_change(connection, &change, &changed);
    if (code == EXIT_OK) warn_of_even_voters(connection, cli);
    code = kz_member_finish(connection, cli, code);
    return code == EXIT_OK ? kz_member_print(cli, change.node, role, changed.index) : code;
}

int kz_cli_member_promote(const struct cli *cli, const struct subcommand *self)
{
    return change_one(
        cli, self, (struct kezek_change){sizeof(struct kezek_change), .what = KEZEK_MEMBER_PROMOTE},
        "voter");
}

int kz_cli_member_remove(const struct cli *cli, const struct subcommand *self)
{
    return change_one(
        cli, self, (struct kezek_change){sizeof(struct kezek_change), .what = KEZEK_MEMBER_REMOVE},
        "removed");
}

/* ---- add, update ---- */

/* Builds a membership change of type WHAT in OUT. The node argument gives the node's ID, its peer
 * address and optionally its key, as in "4=127.0.0.1:7004#KEY". The option --client gives its
 * client address. The peer address is copied into the buffer PEER, to which OUT then points.
 * Reports an error and returns false if the arguments are invalid. */
static bool parse_addresses(const struct cli *cli, const struct subcommand *self,
                            enum kezek_change_what what, struct kezek_change *out,
                            char peer[static KEZEK_ADDRESS_SIZE])
{
    char number[24];
    const char *node = kz_cli_value(cli, "node");
    const char *equals = node == NULL ? NULL : strchr(node, '=');

    *out = (struct kezek_change){
        sizeof(struct kezek_change),
        .what = what,
        .peer = peer,
        .client = kz_cli_value(cli, "client"),
    };
    if (equals == NULL || out->client == NULL) {
        (void)kz_cli_fail_usage(self);
        return false;
    }
    const char *key = strchr(equals, '#');
    if (key != NULL && what == KEZEK_MEMBER_UPDATE) {
        (void)kz_cli_fail(EXIT_USAGE, "a member's key cannot be changed; omit the #KEY part");
        return false;
    }
    if (key != NULL && !kz_hex_read(key + 1, out->key, sizeof out->key)) {
        (void)kz_cli_fail(EXIT_USAGE, "the key after # must be 64 hex digits; run `kezekd key "
                                      "--data DIR` on the new node to print it");
        return false;
    }
    size_t size = strcspn(equals + 1, "#");
    if (size >= KEZEK_ADDRESS_SIZE) {
        (void)kz_cli_fail(EXIT_USAGE, "the peer address has more than %d bytes",
                          KEZEK_ADDRESS_SIZE - 1);
        return false;
    }
    (void)snprintf(peer, KEZEK_ADDRESS_SIZE, "%.*s", (int)size, equals + 1);
    (void)snprintf(number, sizeof number, "%.*s", (int)(equals - node), node);
    return kz_cli_number(number, "node", 1, INT64_MAX, &out->node);
}

/* Waits briefly for the node with the given ID to connect to the cluster. If it does not connect,
 * prints "node ID is WARNING". Returns the node's role. That is "standby" for a newly added node,
 * but may be "voter" for a node that was already a member. */
static const char *await_connection(struct kezek_connection *connection, const struct cli *cli,
                                    uint64_t id, const char *warning)
{
    struct member_list list;
    const struct kezek_member *member = NULL;
    for (unsigned i = 0; i < CONNECT_ATTEMPTS; i++) {
        if (i > 0) kz_member_wait(connection, CONNECT_POLL_MS);
        if (kz_member_fetch_list(connection, cli, &list) != EXIT_OK) return "standby";
        member = kz_member_find(&list, id);
        if (member == NULL || member->connected) break;
    }
    if (member != NULL && !member->connected) {
        (void)fprintf(stderr, "node %llu is %s\n", (unsigned long long)id, warning);
    }
    return member != NULL && strcmp(member->role, "voter") == 0 ? "voter" : "standby";
}

int kz_cli_member_add(const struct cli *cli, const struct subcommand *self)
{
    struct kezek_change change;
    struct kezek_changed changed;
    char peer[KEZEK_ADDRESS_SIZE];
    uint64_t old = 0;
    if (!parse_addresses(cli, self, KEZEK_MEMBER_ADD, &change, peer)) return EXIT_USAGE;
    if (!kz_cli_number_value(cli, "replaces", 1, INT64_MAX, &old)) return EXIT_USAGE;
    if (old == change.node) {
        return kz_cli_fail(EXIT_USAGE,
                           "the new node must have a different ID than the node that it replaces");
    }
    struct kezek_connection *connection = kz_cli_connect(cli, false, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code;
    if (old != 0) {
        code = kz_member_replace(connection, cli, &change, old);
    } else {
        code = kz_member_change(connection, &change, &changed);
        if (code == EXIT_OK) {
            const char *role =
                await_connection(connection, cli, change.node,
                                 "now a member, but is not connected. Check that it is running, "
                                 "and see its service log; it may have a different --id or "
                                 "--cluster-id. " SWAPPED_PORTS_HINT);
            code = kz_member_print(cli, change.node, role, changed.index);
        }
    }
    return kz_member_finish(connection, cli, code);
}

int kz_cli_member_update(const struct cli *cli, const struct subcommand *self)
{
    struct kezek_change change;
    struct kezek_changed changed;
    char peer[KEZEK_ADDRESS_SIZE];
    if (!parse_addresses(cli, self, KEZEK_MEMBER_UPDATE, &change, peer)) return EXIT_USAGE;
    struct kezek_connection *connection = kz_cli_connect(cli, false, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = kz_member_change(connection, &change, &changed);
    if (code == EXIT_OK) {
        const char *role =
            await_connection(connection, cli, change.node,
                             "not connected at its new addresses yet; start it with "
                             "these addresses in --peer and --client. " SWAPPED_PORTS_HINT);
        code = kz_member_print(cli, change.node, role, changed.index);
    }
    return kz_member_finish(connection, cli, code);
}

/* ---- leader move ---- */

/* Returns the connected voter, other than the leader, that has the most entries, or NULL if there
 * is none. */
static struct kezek_member *best_successor(struct member_list *list)
{
    struct kezek_member *best = NULL;
    for (uint32_t i = 0; i < list->members.count; i++) {
        struct kezek_member *member = &list->items[i];
        if (member->id == list->members.leader || !member->connected) continue;
        if (strcmp(member->role, "voter") != 0) continue;
        if (best == NULL || member->match > best->match) best = member;
    }
    return best;
}

/* Transfers the leadership to the most up-to-date voter that can take it. If a transfer is refused,
 * for example because the voter's disk is full, the reason is printed and the next voter is
 * tried. */
static int move_to_best(struct kezek_connection *connection, const struct cli *cli,
                        struct kezek_changed *out_changed)
{
    struct kezek_change change = {sizeof change, .what = KEZEK_LEADER_MOVE};
    struct member_list list;
    int code = kz_member_fetch_list(connection, cli, &list);
    if (code != EXIT_OK) return code;

    struct kezek_member *best = best_successor(&list);
    if (best == NULL) return kz_cli_fail(EXIT_REFUSED, "no other voter is connected");
    for (; best != NULL; best = best_successor(&list)) {
        change.node = best->id;
        code = kz_member_change(connection, &change, out_changed);
        if (code != EXIT_REFUSED) break;
        best->connected = false; /* Do not try this voter again. */
    }
    return code;
}

int kz_cli_leader_move(const struct cli *cli, const struct subcommand *self)
{
    struct kezek_change change = {sizeof change, .what = KEZEK_LEADER_MOVE};
    struct kezek_changed changed = {.code = KEZEK_CLOSED};
    (void)self;
    if (!kz_cli_number_value(cli, "node", 1, INT64_MAX, &change.node)) return EXIT_USAGE;

    struct kezek_connection *connection = kz_cli_connect(cli, false, MEMBER_TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = change.node != 0 ? kz_member_change(connection, &change, &changed)
                                : move_to_best(connection, cli, &changed);
    code = kz_member_finish(connection, cli, code);
    if (code != EXIT_OK) return code;

    json_t *row = json_object();
    kz_cli_add(row, "leader", json_integer((json_int_t)changed.leader));
    return kz_cli_print_one(cli, row);
}
