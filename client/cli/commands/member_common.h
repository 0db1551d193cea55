/* SPDX-License-Identifier: Apache-2.0 */
/* Helpers that the `member`, `leader` and `clock` commands share. They list the cluster's members,
 * and request changes such as adding a node. */
#ifndef KZ_COMMANDS_MEMBER_COMMON_H
#define KZ_COMMANDS_MEMBER_COMMON_H

#include "client/cli/cli.h"

#define MEMBER_TIMEOUT_MS 10000
#define MEMBERS_MAX       16

/* The hint for a member that does not connect. A node presents its key on both of its ports, so
 * the leader cannot detect this mistake in advance. */
#define SWAPPED_PORTS_HINT \
    "The peer and client ports may be swapped, which `kezek member update` corrects"

/* A copy of the list of cluster members. Unlike libkezek's answer, it stays valid after the next
 * query. */
struct member_list {
    struct kezek_members members;
    struct kezek_member items[MEMBERS_MAX];
};

/* Queries the list of members. Reports any error, and returns an exit code. */
int kz_member_fetch_list(struct kezek_connection *connection, const struct cli *cli,
                         struct member_list *out_list);

/* Returns the member with the given ID, or NULL if there is none. */
const struct kezek_member *kz_member_find(const struct member_list *list, uint64_t id);

/* Waits for MS milliseconds while it keeps the connection alive. */
void kz_member_wait(struct kezek_connection *connection, uint32_t ms);

/* Checks REPLY, the cluster's response to the requested CHANGE. Returns EXIT_OK if the change
 * succeeded. If it failed, reports the error and returns the matching exit code. */
int kz_member_check_reply(const struct kezek_change *change, const struct kezek_changed *reply);
/* Requests CHANGE and waits for the outcome. Reports any error, and returns an exit code. */
int kz_member_change(struct kezek_connection *connection, const struct kezek_change *change,
                     struct kezek_changed *out_changed);

/* Closes the connection of a command that exits with CODE. If the cluster was unavailable because
 * it has no leader, prints what to do. Returns CODE. */
int kz_member_finish(struct kezek_connection *connection, const struct cli *cli, int code);

/* Parses the required parameter NAME as a node ID, which is at least 1. Reports an error and
 * returns false if it is missing or invalid. */
bool kz_member_number(const struct cli *cli, const struct subcommand *self, const char *name,
                      uint64_t *out_number);

/* Prints the outcome of a membership change: the node's ID, its ROLE (such as "voter"), and the
 * INDEX of the ledger entry that records the change. Returns EXIT_OK. */
int kz_member_print(const struct cli *cli, uint64_t node, const char *role, uint64_t index);

/* Removes the node with the ID OLD, adds the node that ADDED describes, and promotes the new node
 * to a voter. Steps that are already done are skipped, so an interrupted replacement can be
 * resumed. Returns the exit code. */
int kz_member_replace(struct kezek_connection *connection, const struct cli *cli,
                      const struct kezek_change *added, uint64_t old);

#endif
