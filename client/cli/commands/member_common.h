/* SPDX-License-Identifier: Apache-2.0 */
/* What the commands about members and the leader share: the members as they are, one change. */
#ifndef KZ_COMMANDS_MEMBER_COMMON_H
#define KZ_COMMANDS_MEMBER_COMMON_H

#include "client/cli/cli.h"

#define MEMBER_TIMEOUT_MS 10000
#define MEMBERS_MAX       16

/* A copy of an answer. */
struct member_list {
    struct kezek_members members;
    struct kezek_member items[MEMBERS_MAX];
};

/* Asks for the members. Returns: EXIT_OK, or an exit code after it has said why not. */
int kz_member_ask(struct kezek_connection *connection, const struct cli *cli,
                  struct member_list *out_list);

/* Returns: the member of that id, NULL for none. */
const struct kezek_member *kz_member_find(const struct member_list *list, uint64_t id);

/* Lets MS pass, and keeps the connection alive. */
void kz_member_pass(struct kezek_connection *connection, uint32_t ms);

/* Says what is wrong when CHANGE does not hold. Returns: the exit code, EXIT_OK when it does. */
int kz_member_fail(const struct kezek_change *change, const struct kezek_changed *changed);
/* Asks for CHANGE, and waits. Returns: the same. */
int kz_member_change(struct kezek_connection *connection, const struct kezek_change *change,
                     struct kezek_changed *out_changed);

/* Ends the connection of a command that ends with CODE. If no majority runs, says what to do.
 * Returns: CODE. */
int kz_member_finish(struct kezek_connection *connection, const struct cli *cli, int code);

/* Reads the command line's node, from 1. Returns: false after it has said what is wrong. */
bool kz_member_number(const struct cli *cli, const struct subcommand *self, const char *name,
                      uint64_t *out_number);

/* Prints what holds of NODE since entry INDEX. Returns: EXIT_OK. */
int kz_member_print(const struct cli *cli, uint64_t node, const char *role, uint64_t index);

/* member_replace.c: makes the node that ADDED adds a voter in OLD's place, step by step, each of
 * which may be done already. Returns: the exit code. */
int kz_member_replace(struct kezek_connection *connection, const struct cli *cli,
                      const struct kezek_change *added, uint64_t old);

#endif
