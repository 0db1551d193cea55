/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers for the `member`, `leader` and `clock` commands. They list the members, request changes,
 * and diagnose a cluster without a leader. */
#include "client/cli/commands/member_common.h"

#include <stdio.h>
#include <string.h>

#define PROBE_TIMEOUT_MS 2000 /* The timeout for finding any node that responds. */

/* ---- The list of members ---- */

int kz_member_fetch_list(struct kezek_connection *connection, const struct cli *cli,
                         struct member_list *out_list)
{
    const struct kezek_question question = {
        sizeof question,
        .what = KEZEK_ASK_MEMBERS,
        .freshness = kz_cli_freshness(cli),
    };
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) {
        return kz_cli_fail_answer(answer);
    }
    out_list->members = *answer->members;
    if (out_list->members.count > MEMBERS_MAX) out_list->members.count = MEMBERS_MAX;
    memcpy(out_list->items, answer->members->members,
           out_list->members.count * sizeof out_list->items[0]);
    out_list->members.members = out_list->items;
    return EXIT_OK;
}

const struct kezek_member *kz_member_find(const struct member_list *list, uint64_t id)
{
    for (uint32_t i = 0; i < list->members.count; i++)
        if (list->items[i].id == id) return &list->items[i];
    return NULL;
}

void kz_member_wait(struct kezek_connection *connection, uint32_t ms)
{
    uint64_t until_ms = kezek_now_ms() + ms;
    for (uint64_t now_ms = kezek_now_ms(); now_ms < until_ms; now_ms = kezek_now_ms())
        kezek_connection_turn(connection, (uint32_t)(until_ms - now_ms));
}

/* ---- Requesting a change ---- */

int kz_member_check_reply(const struct kezek_change *change, const struct kezek_changed *reply)
{
    switch (reply->code) {
    case KEZEK_OK: return EXIT_OK;
    case KEZEK_REFUSED: break;
    case KEZEK_NOT_FOUND:
        return kz_cli_fail(EXIT_NOT_FOUND, "the cluster has no member %llu",
                           (unsigned long long)change->node);
    default: return kz_cli_fail(kz_cli_exit_code(reply->code, NULL), "%s", reply->text);
    }
    int code = reply->result != NULL ? EXIT_NOT_ALLOWED : EXIT_REFUSED;
    return kz_cli_fail(code, "%s%s%s", reply->result == NULL ? "" : reply->result,
                       reply->result == NULL ? "" : ": ", reply->text);
}

int kz_member_change(struct kezek_connection *connection, const struct kezek_change *change,
                     struct kezek_changed *out_changed)
{
    *out_changed = *kezek_change_cluster(connection, change);
    return kz_member_check_reply(change, out_changed);
}

/* ---- A cluster without a leader ---- */

/* Queries any reachable node and, if that node has no leader, prints its health report and a
 * hint. */
static void explain_leaderless(const struct cli *cli)
{
    struct cli local = *cli;
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = KEZEK_LOCAL};
    local.timeout_ms = PROBE_TIMEOUT_MS;
    struct kezek_connection *connection = kz_cli_connect(&local, true, PROBE_TIMEOUT_MS);
    if (connection == NULL) return;

    const struct kezek_answer *answer = kezek_ask(connection, &question);
    const struct kezek_status *status = answer->code == KEZEK_OK ? answer->status : NULL;
    if (status != NULL && status->leader == 0)
        (void)fprintf(stderr,
                      "Node %llu reports: %s\n"
                      "`kezek member list --local` shows one node's view of the cluster. %s\n",
                      (unsigned long long)status->node, status->health, QUORUM_LOST_HINT);
    kezek_disconnect(connection);
}

int kz_member_finish(struct kezek_connection *connection, const struct cli *cli, int code)
{
    kezek_disconnect(connection);
    if (code == EXIT_UNAVAILABLE && !cli->local) explain_leaderless(cli);
    return code;
}

int kz_member_print(const struct cli *cli, uint64_t node, const char *role, uint64_t index)
{
    json_t *row = json_object();

    kz_cli_add(row, "node", json_integer((json_int_t)node));
    kz_cli_add(row, "role", json_string(role));
    kz_cli_add(row, "index", json_integer((json_int_t)index));
    return kz_cli_print_one(cli, row);
}

bool kz_member_number(const struct cli *cli, const struct subcommand *self, const char *name,
                      uint64_t *out_number)
{
    if (kz_cli_value(cli, name) == NULL) {
        (void)kz_cli_fail_usage(self);
        return false;
    }
    return kz_cli_number_value(cli, name, 1, INT64_MAX, out_number);
}
