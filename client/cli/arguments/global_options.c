/* SPDX-License-Identifier: Apache-2.0 */
/* The global options, which every subcommand accepts. */
#include "client/cli/cli.h"

#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

static bool read_endpoints(struct cli *cli, const char *text)
{
    cli->endpoints = text;
    return true;
}

static bool read_cluster_file(struct cli *cli, const char *text)
{
    cli->cluster_file = text;
    return true;
}

static bool read_key(struct cli *cli, const char *text)
{
    cli->key_file = text;
    return true;
}

static bool read_format(struct cli *cli, const char *text)
{
    static const char *const formats[] = {"table", "simple", "json", "jsonl"};

    for (unsigned i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        if (strcmp(text, formats[i]) == 0) {
            cli->format = (enum output_format)i;
            return true;
        }
    }
    (void)kz_cli_fail(EXIT_USAGE, "-o: \"%s\" is not one of table, simple, json, jsonl", text);
    return false;
}

/* Parses a timeout in seconds ("5" or "5s") or in milliseconds ("500ms"). */
static bool read_timeout(struct cli *cli, const char *text)
{
    char digits[16];
    uint64_t number;
    uint64_t unit_ms = 1000;
    size_t size = strcspn(text, "ms");

    if (strcmp(text + size, "ms") == 0) {
        unit_ms = 1;
    } else if (strcmp(text + size, "s") != 0 && text[size] != '\0') {
        size = strlen(text);
    }
    (void)snprintf(digits, sizeof digits, "%.*s", (int)size, text);
    if (!kz_cli_number(digits, "timeout", 1, 3600000 / unit_ms, &number)) return false;
    cli->timeout_ms = (uint32_t)(number * unit_ms);
    return true;
}

static bool read_actor(struct cli *cli, const char *text)
{
    uint64_t number;
    if (!kz_cli_number(text, "actor", 0, UINT32_MAX, &number)) return false;
    cli->actor = (uint32_t)number;
    return true;
}

static bool read_request(struct cli *cli, const char *text)
{
    if (kz_hex_read(text, cli->request, sizeof cli->request)) return true;
    (void)kz_cli_fail(EXIT_USAGE, "--request: \"%s\" is not 32 hex digits", text);
    return false;
}

static bool set_dev(struct cli *cli, const char *text)
{
    (void)text;
    cli->dev = true;
    return true;
}

static bool set_local(struct cli *cli, const char *text)
{
    (void)text;
    cli->local = true;
    return true;
}

static bool set_help(struct cli *cli, const char *text)
{
    (void)text;
    cli->help = true;
    return true;
}

static bool set_version(struct cli *cli, const char *text)
{
    (void)text;
    cli->version = true;
    return true;
}

const struct common_option kz_common_options[] = {
    {"endpoints", "HOST:PORT,…",
     "Client addresses of the nodes, whose keys are then remembered from the first connection "
     "(default: $KEZEK_ENDPOINTS).",
     read_endpoints},
    {"cluster-file", "FILE",
     "File with the nodes' addresses and keys (default: $KEZEK_CLUSTER_FILE, "
     "or " DEFAULT_CLUSTER_FILE " if no nodes are named, or else the file of `kezekd --dev`).",
     read_cluster_file},
    {"dev", NULL,
     "Use the trial node of `kezekd --dev`, whichever cluster is configured. Unless --key is "
     "given, use a key that is deleted with that node.",
     set_dev},
    {"key", "FILE",
     "File with your private key. It is created if it does not exist (default: $KEZEK_KEY, or "
     "~/.config/kezek/key).",
     read_key},
    {"o", "table|simple|json|jsonl",
     "Format of the output; also --output. `simple` has tab-separated columns (default: table on "
     "a terminal, otherwise simple).",
     read_format},
    {"timeout", "SECONDS",
     "Time to wait for a response, in seconds, or in milliseconds as in 500ms (default: 10, but "
     "120 for `load`, 3 for `endpoint`, and 60 for a node that catches up).",
     read_timeout},
    {"actor", "NUMBER",
     "Number of the actor to act as, if your key has several roles (default: the first that "
     "may write).",
     read_actor},
    {"request", "HEX",
     "Request id of a write, as 32 hex digits. Reuse it to retry the write safely (default: "
     "random).",
     read_request},
    {"local", NULL, "Query any node instead of the leader. The result may be out of date.",
     set_local},
    {"help", NULL, "Print a command's description and options, and exit.", set_help},
    {"version", NULL, "Print the version and exit.", set_version},
};

const int kz_common_option_count = (int)(sizeof kz_common_options / sizeof kz_common_options[0]);
