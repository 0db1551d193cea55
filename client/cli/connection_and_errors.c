/* SPDX-License-Identifier: Apache-2.0 */
/* Connection setup and error reporting. This file also converts libkezek's status codes, and the
 * reasons for which the queue rules refuse a command, into exit codes and messages. */
#include "client/cli/cli.h"

#include "client/lib/lookup_wait.h"
#include "statemachine/record/record.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A lookup takes 5 seconds if the first name server is silent (see resolv.conf(5)). Unless the user
 * has set a timeout, up to this much time for it comes on top of the default. */
#define LOOKUP_MS 6000

int kz_cli_fail_usage(const struct subcommand *subcommand)
{
    return kz_cli_fail(EXIT_USAGE, "usage: %s %s %s", program_invocation_short_name,
                       subcommand->name, subcommand->usage);
}

int kz_cli_fail_field(const char *message)
{
    char name[NAME_SIZE];
    char option[NAME_SIZE];
    size_t size = strspn(message, "abcdefghijklmnopqrstuvwxyz_");

    if (message[size] != ':' || size >= sizeof name) {
        return kz_cli_fail(EXIT_USAGE, "%s", message);
    }
    (void)snprintf(name, sizeof name, "%.*s", (int)size, message);
    kz_cli_option_name(name, option);
    return kz_cli_fail(EXIT_USAGE, "--%s%s", option, message + size);
}

/* Returns the path of the key file if the user named one that does not exist yet, and otherwise
 * NULL. libkezek creates a missing key file when it connects, and the user should be told about
 * that. */
static const char *find_new_key(const struct cli *cli)
{
    const char *named = cli->key_file != NULL || cli->dev ? cli->key_file : getenv("KEZEK_KEY");
    bool is_new = named != NULL && named[0] != '\0' && access(named, F_OK) != 0 && errno == ENOENT;
    return is_new ? named : NULL;
}

struct kezek_connection *kz_cli_connect(const struct cli *cli, bool any_node,
                                        uint32_t default_timeout_ms)
{
    struct kezek_options options = {
        sizeof options,
        .endpoints = cli->endpoints,
        .timeout_ms = cli->timeout_ms != 0 ? cli->timeout_ms : default_timeout_ms,
        .any_node = any_node,
        .on_state = cli->on_state,
        .data = cli->on_state_data,
    };
    struct kezek_error error;

    if (cli->connect != NULL) return cli->connect(cli->connect_data);
    if (!kz_cli_choose_cluster(cli, &options.cluster_file, &options.key_file)) return NULL;
    if (options.cluster_file == NULL && (cli->endpoints == NULL || cli->endpoints[0] == '\0')) {
        (void)kz_cli_fail(
            EXIT_USAGE,
            "no endpoint: specify --cluster-file FILE or --endpoints HOST:PORT,…, or set "
            "KEZEK_CLUSTER_FILE or KEZEK_ENDPOINTS, or install a cluster file "
            "as " DEFAULT_CLUSTER_FILE
            ". For a trial node, run `kezekd --dev`, and add --dev here");
        return NULL;
    }
    const char *new_key = find_new_key(cli);
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) {
        (void)kz_cli_fail(EXIT_USAGE, "%s", error.text);
        return NULL;
    }
    if (new_key != NULL) {
        (void)kz_cli_fail(EXIT_OK, "the key file %s did not exist, so a new key was created",
                          new_key);
    }
    static bool is_dns_silent; /* A command with several connections waits in vain only once. */
    if (cli->timeout_ms == 0 && !is_dns_silent)
        is_dns_silent = !kz_lookup_wait(kezek_connection_client(connection), LOOKUP_MS);
    return connection;
}

int kz_cli_exit_code(enum kezek_code code, const char *result)
{
    switch (code) {
    case KEZEK_OK: return EXIT_OK;
    case KEZEK_NOT_FOUND: return EXIT_NOT_FOUND;
    case KEZEK_USAGE: return EXIT_USAGE;
    case KEZEK_BUSY:
    case KEZEK_UNAVAILABLE:
    case KEZEK_UNKNOWN:
    case KEZEK_PROTOCOL: return EXIT_UNAVAILABLE;
    case KEZEK_UNTRUSTED:
    case KEZEK_OTHER_LEDGER: return EXIT_NOT_VERIFIED;
    case KEZEK_REFUSED: break;
    default: return EXIT_REFUSED;
    }
    if (result == NULL) return EXIT_NOT_ALLOWED; /* The client is not authorized for this query. */
    if (strncmp(result, "unknown_", 8) == 0) return EXIT_NOT_FOUND;
    if (strcmp(result, "conflict") == 0 || strcmp(result, "duplicate") == 0) return EXIT_CONFLICT;
    if (strcmp(result, "not_allowed") == 0) return EXIT_NOT_ALLOWED;
    return EXIT_REFUSED;
}

int kz_cli_fail_answer(const struct kezek_answer *answer)
{
    return kz_cli_fail(kz_cli_exit_code(answer->code, NULL), "%s", answer->text);
}

int kz_cli_fail_refused(const struct kezek_outcome *outcome)
{
    return kz_cli_fail(kz_cli_exit_code(outcome->code, outcome->result), "%s: %s", outcome->result,
                       outcome->text);
}

void kz_cli_warn_of_used_request(const struct cli *cli, const struct kezek_outcome *outcome)
{
    if (kz_has_request(cli->request) &&
        (outcome->repeated || strcmp(outcome->result, "conflict") == 0))
        (void)kz_cli_fail(EXIT_OK,
                          "this id was used before (see `kezek request`), and " NEW_REQUEST_HINT);
}

enum kezek_freshness kz_cli_freshness(const struct cli *cli)
{
    return cli->local ? KEZEK_LOCAL : KEZEK_LINEARIZABLE;
}
