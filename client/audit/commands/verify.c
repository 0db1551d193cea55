/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit verify`, which verifies a whole ledger (see client/audit/verification.h)
 * and prints a statement about it. */
#include "client/audit/audit.h"
#include "client/audit/author_counts.h"
#include "client/audit/verification.h"
#include "client/audit/verification_statement.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

struct verify_request {
    const char *data;
    bool by_actor;
    struct kz_verification_inputs inputs;
};

static enum kz_status count_author(void *context, const struct kz_replay_step *step,
                                   struct kz_error *error)
{
    return kz_authors_count(context, step, error);
}

static void print_counts(struct kz_log *log, const struct kz_authors *authors,
                         const struct verify_request *request)
{
    uint64_t last = kz_log_last_index(log);
    uint64_t applied = kz_log_applied_index(log);
    (void)printf("%" PRIu64 " entries verified", last);
    if (applied < last) (void)printf(", those past %" PRIu64 " without a result", applied);
    (void)printf("\n");
    kz_authors_print(authors, request->by_actor, stdout);
}

static int verify(struct kz_log *log, const struct verify_request *request,
                  struct kz_authors *authors)
{
    struct kz_error error = {.text = ""};
    struct kz_verdict verdict;
    const struct kz_verification verification = {.data = request->data,
                                                 .log = log,
                                                 .inputs = &request->inputs,
                                                 .on_step = count_author,
                                                 .context = authors};
    if (kz_verification_run(&verification, &verdict, NULL, &error) != KZ_OK)
        return kz_report_error(&error);

    const struct kz_statement statement = {
        .log = log,
        .finding = verdict.error.status == KZ_OK ? NULL : verdict.error.text,
        .cluster = verdict.cluster,
        .root = verdict.root,
        .cluster_file = request->inputs.cluster_file,
        .witnesses = verdict.has_witnesses ? &verdict.witnesses : NULL,
        .witness_finding =
            verdict.witness_error.status == KZ_OK ? NULL : verdict.witness_error.text,
        .last_trusted = &verdict.last_trusted};
    if (verdict.level == KZ_VERDICT_FAILED)
        (void)printf("NOT VERIFIED\n");
    else
        print_counts(log, authors, request);
    if (kz_statement_print(&statement, &error) != KZ_OK && verdict.level != KZ_VERDICT_FAILED)
        return kz_report_error(&error);
    return kz_report_verdict(&verdict);
}

int kz_audit_verify(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *by = "role";
    struct verify_request request = {.data = NULL};
    struct kz_ledger_access source;
    struct kz_authors authors = {.count = 0};
    struct kz_error error = {.text = ""};
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &request.data, .flags = KZ_OPTION_REQUIRED},
        {"--cluster-file", kz_option_text, .out = &request.inputs.cluster_file},
        {"--checkpoint", kz_option_text, .out = &request.inputs.proof_file},
        {"--witnessed", kz_option_text, .out = &request.inputs.note.path},
        {"--by", kz_option_text, .out = &by}};
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    request.by_actor = strcmp(by, "actor") == 0;
    if (!request.by_actor && strcmp(by, "role") != 0) {
        kz_report("--by must be role or actor, not \"%s\"", by);
        return KZ_EXIT_USAGE;
    }
    if (kz_verification_read_inputs(&request.inputs, &error) != KZ_OK)
        return kz_report_error(&error);
    exit_code = kz_audit_open(request.data, KZ_LOG_READ_ONLY, &source);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = verify(source.log, &request, &authors);
    kz_authors_finish(&authors);
    kz_ledger_access_close(&source);
    return exit_code;
}
