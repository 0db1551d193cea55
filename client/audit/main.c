/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-audit: verifies and queries a ledger. This file is the table of its subcommands. */
#include "client/audit/audit.h"
#include "client/audit/commands/query.h"
#include "client/cli/cli.h"
#include "log/files/standard_streams.h"

#include <stdio.h>
#include <string.h>

static const struct kz_audit_command commands[] = {
    {"verify", "--data DIR [--cluster-file FILE] [--checkpoint FILE] [--by role|actor]",
     "check every checksum, hash and signature, apply the rules again, and tell who wrote what",
     kz_audit_verify},
    {"proof", "--data DIR (--application N [--at WHEN] | --index N)",
     "a text that proves a position, or an entry, to whoever has the cluster file", kz_audit_proof},
    {"check", "FILE --cluster-file FILE", "whether a proof is right; this needs no ledger",
     kz_audit_check},
    {"positions", "--data DIR [--at WHEN] [--territory N] [--birth-year YEAR] [--kind KIND]",
     "every application and its position, as CSV", kz_audit_positions},
    {"explain",
     "--data DIR --application N [--by day] [--passed-by N] [--from WHEN] [--to WHEN] "
     "[--lang kk|ru|en] [-o table|json]",
     "why an application's position changed, entry by entry or day by day; by which entry, and "
     "whose, "
     "another one came before it",
     kz_audit_explain},
    {"findings", "--data DIR [--from WHEN] [--to WHEN] [--territory N] [--lang kk|ru|en]",
     "what should be looked at: privileges without a paper, old dates, refused entries …",
     kz_audit_findings},
    {"journal", "--data DIR [--from WHEN] [--to WHEN] [--territory N] [--lang kk|ru|en]",
     "every entry with its time, its author and what it did, as CSV for a spreadsheet",
     kz_audit_journal},
    {"report",
     "--data DIR --out FILE [--cluster-file FILE] [--csv FILE] [--lang kk|ru|en] [--from WHEN] "
     "[--to WHEN]",
     "what happened in the queues, as one HTML page for everybody, and as numbers",
     kz_audit_report},
    {"table", "--data DIR [--at WHEN] [--territory N] [--lang kk|ru|en]",
     "every application with dates and names, as CSV for a spreadsheet", kz_audit_table},
    {"digest", "--data DIR [--at WHEN]", "the digest of the state", kz_audit_digest},
    {"root", "--data DIR [--at WHEN]", "the Merkle root of the entries", kz_audit_root},
    {"compare", "DIR DIR", "the first entry in which two ledgers differ", kz_audit_compare},
    {"export", "--data DIR [--from WHEN] [--to WHEN] [--out FILE]", "the ledger as lines of JSON",
     kz_audit_export},
    {"import", "--from FILE.jsonl --data DIR", "build a ledger from lines of JSON",
     kz_audit_import},
    {"follow",
     "--data DIR [--cluster-file FILE] [--endpoints ADDR:PORT,…] [--key FILE] "
     "[--to WHEN] [--image-every N]",
     "keep a checked copy of a running cluster, until it is stopped", kz_audit_follow},
    {"found", "--data DIR --cluster-id HEX --cluster 1=ADDR:PORT[#KEY],2=…",
     "make a cluster of an imported or restored ledger", kz_audit_found},
};
static const size_t command_count = sizeof commands / sizeof commands[0];

static void print_usage(FILE *out)
{
    (void)fputs(
        "kezek-audit: verify and query a ledger\n\nusage: kezek-audit COMMAND [OPTIONS]\n\n", out);
    for (size_t i = 0; i < command_count; i++) {
        (void)fprintf(out, "  %-9s  %s\n", commands[i].name, commands[i].help);
    }
    (void)fputs("\nwhat `kezek` asks about now, as it was --at WHEN of --data DIR:\n", out);
    kz_audit_print_questions(out);
    (void)fputs("\n`kezek-audit COMMAND --help` shows a command's options.\n"
                "\nexit codes: 0 ok, 1 failed, 2 usage, 4 not found, 7 verification failed\n",
                out);
}

static int refuse_name(const char *name)
{
    const char *names[sizeof commands / sizeof commands[0] + KZ_QUESTIONS_MAX];
    size_t known = 0;
    for (; known < command_count; known++)
        names[known] = commands[known].name;
    known += kz_audit_question_names(names + known);
    const char *nearest = kz_cli_nearest(name, names, (int)known);
    kz_report("there is no command \"%s\"; %s%s%s`kezek-audit --help` lists them", name,
              nearest[0] == '\0' ? "" : "did you mean \"", nearest,
              nearest[0] == '\0' ? "" : "\"? ");
    return KZ_EXIT_USAGE;
}

static int run(int count, char **arguments);

/* "help COMMAND" is "COMMAND --help". */
static int help(int count, char **arguments)
{
    char option[] = "--help";
    char *words[] = {arguments[0], arguments[2], count > 3 ? arguments[3] : option, option, NULL};
    return run(count > 3 ? 4 : 3, words);
}

static int run(int count, char **arguments)
{
    if (count < 2) {
        print_usage(stderr);
        return KZ_EXIT_USAGE;
    }
    const char *name = arguments[1];
    if (strcmp(name, "help") == 0 && count > 2) return help(count, arguments);
    if (strcmp(name, "--help") == 0 || strcmp(name, "help") == 0) {
        print_usage(stdout);
        return KZ_EXIT_OK;
    }
    if (strcmp(name, "--version") == 0) {
        (void)puts("kezek-audit " KZ_VERSION);
        return KZ_EXIT_OK;
    }
    for (size_t i = 0; i < command_count; i++) {
        if (strcmp(name, commands[i].name) == 0) {
            return commands[i].run(&commands[i], count - 2, arguments + 2);
        }
    }
    if (kz_audit_is_question(count - 1, arguments + 1))
        return kz_audit_question(count - 1, arguments + 1);
    return refuse_name(name);
}

int main(int count, char **arguments)
{
    kz_streams_hold();
    return kz_streams_finish("kezek-audit", run(count, arguments));
}
