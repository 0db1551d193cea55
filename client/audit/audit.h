/* SPDX-License-Identifier: Apache-2.0 */
/* What the subcommands of `kezek-audit` share. All except `follow` work offline. */
#ifndef KZ_AUDIT_AUDIT_H
#define KZ_AUDIT_AUDIT_H

#include "log/backup/progress_line.h"
#include "log/backup/source_ledger.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The exit codes of kezek that an offline program can have. */
enum kz_audit_exit {
    KZ_EXIT_OK = 0,
    KZ_EXIT_FAILED = 1,
    KZ_EXIT_USAGE = 2,
    KZ_EXIT_NOT_FOUND = 4,
    KZ_EXIT_NOT_VERIFIED = 7,
};

/* A subcommand, one file each. ARGUMENTS are the words behind its name. Returns: its exit code. */
struct kz_audit_command {
    const char *name;
    const char *usage; /* its options, as the help shows them */
    const char *help;
    int (*run)(const struct kz_audit_command *self, int count, char **arguments);
};

int kz_audit_verify(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_positions(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_digest(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_root(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_compare(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_explain(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_report(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_journal(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_findings(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_table(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_proof(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_check(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_export(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_import(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_follow(const struct kz_audit_command *self, int count, char **arguments);
int kz_audit_found(const struct kz_audit_command *self, int count, char **arguments);

/* ---- errors.c ---- */

/* Prints "kezek-audit: …" to standard error. */
void kz_report(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Prints ERROR. Returns: the exit code for its status. */
int kz_report_error(const struct kz_error *error);

/* ---- options.c ---- */

enum kz_option_form { KZ_OPTION_TEXT, KZ_OPTION_NUMBER, KZ_OPTION_POINT };

/* One "--name VALUE" or "--name=VALUE", or, if its name is FILE, a word without a name.
 * A number alone is the application's. OUT is
 * where the value goes: a const char *, a uint64_t or a struct kz_point, untouched when the option
 * is not given. */
struct kz_option {
    const char *name; /* with its dashes */
    enum kz_option_form form;
    bool required;
    void *out;
    uint64_t min; /* of a number */
    uint64_t max;
};

/* Reads ARGUMENTS of the command SELF. Returns: false with the exit code in OUT_EXIT when there is
 * nothing to run: `--help` was asked for, or something is wrong and was reported. */
bool kz_options_read(const struct kz_audit_command *self, const struct kz_option *options,
                     size_t option_count, int count, char **arguments, int *out_exit);

/* Opens the words of `--lang LANGUAGE`, which becomes the language's own code. Returns: NULL after
 * it has said that there are none. */
struct kz_catalogue *kz_options_language(const char **language);

/* ---- open_ledger.c ---- */

/* Opens the ledger of the directory PATH. Returns: an exit code; what is wrong was reported. */
int kz_audit_open(const char *path, enum kz_log_mode mode, struct kz_source *out_source);

#endif
