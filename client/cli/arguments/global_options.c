/* SPDX-License-Identifier: Apache-2.0 */
/* The global options, which every subcommand accepts. A description has at most 48 characters, so
 * that `kezek --help` fits in 80 columns. */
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
    {"endpoints", "HOST:PORT,…", "Node addresses (default: $KEZEK_ENDPOINTS).", read_endpoints},
    {"cluster-file", "FILE", "$KEZEK_CLUSTER_FILE or " DEFAULT_CLUSTER_FILE ".", read_cluster_file},
    {"key", "FILE", "Private key (or $KEZEK_KEY); created if missing.", read_key},
    {"o", "table|simple|json|jsonl", "Output format (default: table; simple if piped).",
     read_format},
    {"timeout", "SECONDS (or 500ms)", "Timeout (default: 10; load 120, endpoint 3).", read_timeout},
    {"actor", "NUMBER", "Actor to act as (default: first with your key).", read_actor},
    {"request", "HEX", "Request id of 32 hex digits (default: random).", read_request},
    {"local", NULL, "Query any node; the result may be out of date.", set_local},
    {"help", NULL, "Show a command's description and options.", set_help},
    {"version", NULL, "Show the version.", set_version},
};

const int kz_common_option_count = (int)(sizeof kz_common_options / sizeof kz_common_options[0]);
