/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `key show`, which prints the hash of the user's public key, and `cluster describe`,
 * which prints the nodes' addresses and public keys. */
#include "client/cli/cli.h"

#include <kezek/kezek_client.h>
#include <stdio.h>

#define TEXT_SIZE (64 * 1024) /* More than the size of any cluster file. */

int kz_cli_key_show(const struct cli *cli, const struct subcommand *self)
{
    /* Create a libkezek client only to load the key, or to generate it if the key file is missing.
     * The client never connects, so the endpoint is a dummy. */
    const struct kezek_options options = {sizeof options, .endpoints = "localhost:1",
                                          .key_file = cli->key_file};
    struct kezek_error error;
    struct kezek_client *client = kezek_client_create(&options, &error);
    (void)self;
    if (client == NULL) return kz_cli_fail(EXIT_USAGE, "%s", error.text);

    json_t *hash = kz_cli_hex(kezek_client_key_hash(client), KZ_HASH_SIZE);
    kezek_client_destroy(client);
    if (kz_cli_is_json(cli)) return kz_cli_print_one(cli, json_pack("{s:o}", "key_hash", hash));
    (void)puts(json_string_value(hash));
    json_decref(hash);
    return EXIT_OK;
}

int kz_cli_cluster_describe(const struct cli *cli, const struct subcommand *self)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_MEMBERS};
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, 0);
    char text[TEXT_SIZE];
    (void)self;
    if (connection == NULL) return EXIT_USAGE;

    /* Send this query only for its side effect. Before the node responds, it sends the public keys
     * of all cluster members. libkezek stores those keys for kezek_client_describe(). */
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    int code = EXIT_OK;
    if (answer->code != KEZEK_OK) {
        code = kz_cli_fail_answer(answer);
    } else if (kezek_client_describe(kezek_connection_client(connection), text, sizeof text) > 0) {
        (void)fputs(text, stdout);
    }
    kezek_disconnect(connection);
    return code;
}
