/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit report`, which summarizes the history of the queues in one HTML page for
 * the public.
 *
 * One replay of the ledger collects the statistics and verifies the entries. If a cluster file with
 * the nodes' public keys is given, another replay runs first to find the last entry that those
 * nodes signed. By default, the report then ends at that entry.
 *
 * The page must not depend on the clock, so it shows witnesses without the limit on their age. If
 * only that limit fails them, no page is written.
 */
#include "client/audit/audit.h"
#include "client/audit/checkpoint_checks.h"
#include "client/audit/replay.h"
#include "client/audit/saved_proof_comparison.h"
#include "client/audit/time_to_index.h"
#include "client/audit/witness_statement.h"
#include "client/audit/witnessed_note.h"
#include "client/replay/report/statistics_csv.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

struct report_request {
    const char *data;
    const char *out;
    const char *csv;          /* The path of the CSV file, or NULL for none. */
    const char *cluster_file; /* The path of the cluster file, or NULL for none. */
    const char *language;
    struct kz_when from;
    struct kz_when to;
    struct kz_trusted_cluster known; /* The content of the cluster file, or all zeros. */
    struct kz_witnessed_note note;
};

struct report_collector {
    uint64_t from;
    /* The last entry that the nodes listed in the cluster file signed, or 0 without that file. */
    uint64_t signed_up_to;
    const struct kz_witness_verdict *witnesses; /* NULL if none are pinned. */
    struct kz_statistics statistics;
    struct kz_findings findings;
    struct kz_checkpoint_checks *checks;
    uint64_t agreed;
    uint8_t root[KZ_HASH_SIZE]; /* The Merkle root up to the last entry. */
};

static enum kz_status read_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct report_collector *collector = context;
    enum kz_status status = kz_checkpoint_checks_take(collector->checks, step, error);
    if (status != KZ_OK) return status;
    if (step->entry->type == KZ_DIGEST || step->entry->type == KZ_CHECKPOINT) collector->agreed++;
    if (step->root != NULL) memcpy(collector->root, step->root, sizeof collector->root);
    if (step->index == collector->from) {
        kz_statistics_begin(&collector->statistics);
        kz_findings_clear(&collector->findings);
    }
    struct kz_action action;
    uint32_t kinds = 0;
    if (!kz_statistics_add_entry(&collector->statistics, step->machine, step->entry,
                                 step->result) ||
        !kz_findings_take(&collector->findings, step->machine, step->entry, step->result,
                          step->writer, &action, &kinds))
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the statistics");
    return KZ_OK;
}

/* Writes the HTML page or, if IS_CSV is true, the statistics as CSV. The file PATH is created or
 * replaced. */
static int write_file(const char *path, bool is_csv, const struct kz_report_data *report_data,
                      const struct kz_catalogue *catalogue, const struct report_request *request)
{
    FILE *file = fopen(path, "we");
    if (file != NULL) {
        const struct kz_html html = {file, catalogue};
        struct kz_csv csv_writer;
        if (is_csv) {
            kz_csv_begin(&csv_writer, file, catalogue);
            kz_statistics_csv_write(&csv_writer, report_data);
        } else {
            kz_html_report_write(&html, request->language, report_data);
        }
        /* The kernel reports some write errors only when the file is synced. EINVAL is not an error
         * here: it means that the file is a pipe or a device, which cannot be synced. */
        bool is_written = fflush(file) == 0 && ferror(file) == 0 &&
                          (fdatasync(fileno(file)) == 0 || errno == EINVAL);
        if (fclose(file) == 0 && is_written) return KZ_EXIT_OK;
    }
    kz_report("cannot write %s: %s", path, strerror(errno));
    return KZ_EXIT_FAILED;
}

static int fail_report(const struct kz_error *error)
{
    int exit_code = kz_report_error(error);
    if (exit_code == KZ_EXIT_NOT_VERIFIED)
        kz_report("cannot report on a ledger with a bad entry; use --to to end the report before "
                  "that entry");
    return exit_code;
}

static int read_and_write(struct kz_log *log, uint64_t to, struct report_collector *collector,
                          const struct kz_catalogue *catalogue,
                          const struct report_request *request)
{
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {.log = log,
                                     .to = to,
                                     .hash = true,
                                     .verb = "read",
                                     .on_step = read_step,
                                     .context = collector};
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    if (status == KZ_OK) status = kz_checkpoint_checks_finish(collector->checks, &error);
    if (status != KZ_OK) {
        kz_machine_destroy(machine);
        return fail_report(&error);
    }
    char root[2 * KZ_HASH_SIZE + 1];
    kz_hex_write(collector->root, sizeof collector->root, root);
    const struct kz_report_data report_data = {.statistics = &collector->statistics,
                                               .machine = machine,
                                               .agreed = collector->agreed,
                                               .signed_up_to = collector->signed_up_to,
                                               .witnesses = collector->witnesses,
                                               .findings = &collector->findings,
                                               .root = root};
    int exit_code = write_file(request->out, false, &report_data, catalogue, request);
    if (exit_code == KZ_EXIT_OK && request->csv != NULL)
        exit_code = write_file(request->csv, true, &report_data, catalogue, request);
    kz_machine_destroy(machine);
    return exit_code;
}

static enum kz_status verify_step(void *context, const struct kz_replay_step *step,
                                  struct kz_error *error)
{
    return kz_checkpoint_checks_take(context, step, error);
}

/* Finds the last entry that the nodes in the cluster file have signed, and stores its index in
 * OUT_INDEX. The report will end at entry TO, so corruption is ignored if it comes after a trusted
 * checkpoint that covers TO. Prints any error, and returns an exit code. */
static int find_signed(struct kz_log *log, const struct report_request *request, uint64_t to,
                       uint64_t *out_index)
{
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    struct kz_checkpoint_checks *checks = kz_checkpoint_checks_create(&request->known);
    if (checks == NULL) {
        kz_report("not enough memory for the signatures");
        return KZ_EXIT_FAILED;
    }
    const struct kz_replay replay = {.log = log,
                                     .to = kz_log_last_index(log),
                                     .hash = true,
                                     .verb = "verified",
                                     .on_step = verify_step,
                                     .context = checks};
    const struct kz_verified_checkpoint *last_trusted =
        kz_checkpoint_verifier_last_trusted(kz_checkpoint_checks_verifier(checks));
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    if (status == KZ_CORRUPT && last_trusted->entry != 0 && last_trusted->checkpoint.at >= to)
        status = KZ_OK;
    if (status == KZ_OK) status = kz_checkpoint_checks_finish(checks, &error);
    if (status == KZ_OK)
        status = kz_checkpoint_checks_evaluate(checks, log, request->cluster_file, &error);
    *out_index = last_trusted->checkpoint.at;
    kz_machine_destroy(machine);
    kz_checkpoint_checks_destroy(checks);
    return status == KZ_OK ? KZ_EXIT_OK : fail_report(&error);
}

static int write_report(const struct kz_ledger_access *source, const struct kz_catalogue *catalogue,
                        const struct report_request *request,
                        const struct kz_witness_verdict *witnesses)
{
    uint64_t from = 0;
    uint64_t to = 0;
    uint64_t signed_up_to = 0;
    int exit_code = kz_when_find_first(source, &request->from, 0, &from);
    if (exit_code == KZ_EXIT_OK) exit_code = kz_when_find_last(source, &request->to, 0, &to);
    if (exit_code == KZ_EXIT_OK && request->cluster_file != NULL)
        exit_code = find_signed(source->log, request, to, &signed_up_to);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    bool is_open = !request->to.is_time && request->to.index == 0;
    if (is_open && signed_up_to > 0) to = signed_up_to;
    if (from > to) {
        kz_report("nothing to report: the range would begin at entry %" PRIu64
                  " and end at %" PRIu64,
                  from, to);
        return KZ_EXIT_USAGE;
    }

    struct report_collector *collector = calloc(1, sizeof *collector);
    if (collector != NULL) {
        collector->from = from;
        collector->signed_up_to = signed_up_to;
        collector->witnesses = witnesses;
        collector->checks = kz_checkpoint_checks_create(NULL);
    }
    if (collector == NULL || collector->checks == NULL) {
        kz_report("not enough memory for the statistics");
        exit_code = KZ_EXIT_FAILED;
    } else {
        exit_code = read_and_write(source->log, to, collector, catalogue, request);
    }
    if (collector != NULL) {
        kz_checkpoint_checks_destroy(collector->checks);
        kz_statistics_finish(&collector->statistics);
        kz_findings_finish(&collector->findings);
    }
    free(collector);
    return exit_code;
}

/* Writes the report with the pinned witnesses, and fails if they do. */
static int write_witnessed_report(const struct kz_ledger_access *source,
                                  const struct kz_catalogue *catalogue,
                                  const struct report_request *request)
{
    const struct kz_witnessed_note *note = &request->note;
    uint64_t last = kz_log_last_index(source->log);
    struct kz_witness_policy policy = request->known.witnesses;
    struct kz_witness_verdict now;
    struct kz_witness_verdict timeless;
    struct kz_error error = {.text = ""};
    struct kz_tree_comparison tree = {.relation = KZ_TREE_DIFFERENT};
    if (kz_witnessed_note_compare(note, source->log, &tree, &error) != KZ_OK)
        return kz_report_error(&error);

    kz_witness_verdict_evaluate(&policy, &note->checkpoint, tree, time(NULL), &now);
    policy.max_age_hours = 0;
    kz_witness_verdict_evaluate(&policy, &note->checkpoint, tree, 0, &timeless);
    int exit_code = KZ_EXIT_OK;
    if (kz_witness_verdict_fails(&now) == kz_witness_verdict_fails(&timeless))
        exit_code = write_report(source, catalogue, request, &timeless);
    else
        kz_report("no report was written, because the witnesses do not satisfy max_age_hours");
    if (kz_witness_statement_check_ledger(&now, note->path, last, &error) == KZ_OK)
        return exit_code;
    kz_witness_statement_print(&now, last);
    return kz_report_error(&error);
}

static int read_inputs(struct report_request *request)
{
    struct kz_error error = {.text = ""};
    enum kz_status status = KZ_OK;
    if (request->cluster_file != NULL)
        status = kz_saved_proof_read_cluster(request->cluster_file, &request->known, &error);
    if (status == KZ_OK)
        status = kz_witnessed_note_read_pinned(&request->note, &request->known.witnesses,
                                               request->cluster_file, &error);
    return status == KZ_OK ? KZ_EXIT_OK : kz_report_error(&error);
}

int kz_audit_report(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    struct report_request request = {.language = "en"};
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &request.data, .flags = KZ_OPTION_REQUIRED},
        {"--out", kz_option_text, .out = &request.out, .flags = KZ_OPTION_REQUIRED},
        {"--cluster-file", kz_option_text, .out = &request.cluster_file},
        {"--witnessed", kz_option_text, .out = &request.note.path},
        {"--csv", kz_option_text, .out = &request.csv},
        {"--lang", kz_option_text, .out = &request.language},
        {"--from", kz_option_when, .out = &request.from},
        {"--to", kz_option_when, .out = &request.to},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    struct kz_catalogue *catalogue = kz_audit_open_language(&request.language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    struct kz_ledger_access source;
    exit_code = read_inputs(&request);
    if (exit_code == KZ_EXIT_OK) exit_code = kz_audit_open(request.data, KZ_LOG_READ_ONLY, &source);
    if (exit_code == KZ_EXIT_OK) {
        exit_code = kz_witness_policy_is_pinned(&request.known.witnesses)
                        ? write_witnessed_report(&source, catalogue, &request)
                        : write_report(&source, catalogue, &request, NULL);
        kz_ledger_access_close(&source);
    }
    kz_catalogue_close(catalogue);
    return exit_code;
}
