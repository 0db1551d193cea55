/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-audit report: what happened in the queues, as one page for everybody. One replay counts all
 * figures, and makes sure that they are true. With a cluster file, one before it finds how far the
 * cluster's nodes signed the ledger; the report ends there. */
#include "client/audit/audit.h"
#include "client/audit/checkpoint_checks.h"
#include "client/audit/replay.h"
#include "client/audit/saved_proof.h"
#include "client/audit/when_option.h"
#include "client/replay/report/statistics_csv.h"
#include "statemachine/base/hex.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct request {
    const char *data;
    const char *out;
    const char *csv;          /* NULL: none */
    const char *cluster_file; /* NULL: none */
    const char *language;
    struct kz_point from;
    struct kz_point to;
};

struct reading {
    uint64_t from;
    uint64_t signed_up_to; /* by the nodes of the cluster file */
    struct kz_statistics figures;
    struct kz_findings notices;
    struct kz_checkpoint_checks *examination;
    uint64_t agreed;
    uint8_t root[KZ_HASH_SIZE]; /* after the last entry */
};

static enum kz_status read_step(void *context, const struct kz_replay_step *step,
                                struct kz_error *error)
{
    struct reading *reading = context;
    enum kz_status status = kz_checkpoint_checks_take(reading->examination, step, error);
    if (status != KZ_OK) return status;
    if (step->entry->type == KZ_DIGEST || step->entry->type == KZ_CHECKPOINT) reading->agreed++;
    if (step->root != NULL) memcpy(reading->root, step->root, sizeof reading->root);
    if (step->index == reading->from) {
        kz_statistics_begin(&reading->figures);
        kz_findings_begin(&reading->notices);
    }
    struct kz_action deed;
    uint32_t kinds = 0;
    if (!kz_statistics_take(&reading->figures, step->machine, step->entry, step->result) ||
        !kz_findings_take(&reading->notices, step->machine, step->entry, step->result, step->writer,
                          &deed, &kinds))
        return kz_error_set(error, KZ_NO_MEMORY, "no memory for the figures");
    return KZ_OK;
}

/* Writes the page, or the numbers as CSV, to the file PATH, which is made or replaced. */
static int write_file(const char *path, bool is_csv, const struct kz_report_data *findings,
                      const struct kz_catalogue *catalogue, const struct request *request)
{
    FILE *file = fopen(path, "we");
    if (file != NULL) {
        const struct kz_html paper = {file, catalogue};
        struct kz_csv sheet;
        if (is_csv) {
            kz_csv_begin(&sheet, file, catalogue);
            kz_statistics_csv_write(&sheet, findings);
        } else {
            kz_page_write(&paper, request->language, findings);
        }
        /* Some write errors show only in a sync. Pipes and devices cannot be synced (EINVAL). */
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
        kz_report("there is no report on a ledger with a bad entry; `--to` can end before it");
    return exit_code;
}

static int read_and_write(struct kz_log *log, uint64_t to, struct reading *reading,
                          const struct kz_catalogue *catalogue, const struct request *request)
{
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {.log = log,
                                     .to = to,
                                     .hash = true,
                                     .verb = "read",
                                     .on_step = read_step,
                                     .context = reading};
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    if (status == KZ_OK) status = kz_checkpoint_checks_finish(reading->examination, &error);
    if (status != KZ_OK) {
        kz_machine_destroy(machine);
        return fail_report(&error);
    }
    char root[2 * KZ_HASH_SIZE + 1];
    kz_hex_write(reading->root, sizeof reading->root, root);
    const struct kz_report_data findings = {.figures = &reading->figures,
                                            .machine = machine,
                                            .agreed = reading->agreed,
                                            .signed_up_to = reading->signed_up_to,
                                            .notices = &reading->notices,
                                            .root = root};
    int exit_code = write_file(request->out, false, &findings, catalogue, request);
    if (exit_code == KZ_EXIT_OK && request->csv != NULL)
        exit_code = write_file(request->csv, true, &findings, catalogue, request);
    kz_machine_destroy(machine);
    return exit_code;
}

static enum kz_status examine_step(void *context, const struct kz_replay_step *step,
                                   struct kz_error *error)
{
    return kz_checkpoint_checks_take(context, step, error);
}

/* Finds the last entry that the nodes of the cluster file signed for. What is damaged behind that
 * does not matter if it is enough up to TO. Returns: an exit code; what is wrong was reported. */
static int find_signed(struct kz_log *log, const char *cluster_file, uint64_t to,
                       uint64_t *out_index)
{
    struct kz_trusted_cluster known;
    struct kz_error error = {.text = ""};
    struct kz_machine *machine = NULL;
    if (kz_saved_proof_read_cluster(cluster_file, &known, &error) != KZ_OK)
        return kz_report_error(&error);
    struct kz_checkpoint_checks *examination = kz_checkpoint_checks_create(&known);
    if (examination == NULL) {
        kz_report("no memory for the signatures");
        return KZ_EXIT_FAILED;
    }
    const struct kz_replay replay = {.log = log,
                                     .to = kz_log_last_index(log),
                                     .hash = true,
                                     .verb = "verified",
                                     .on_step = examine_step,
                                     .context = examination};
    const struct kz_vouched *vouched =
        kz_checkpoint_verifier_vouched(kz_checkpoint_checks_verifier(examination));
    enum kz_status status = kz_replay_run(&replay, &machine, &error);
    if (status == KZ_CORRUPT && vouched->entry != 0 && vouched->checkpoint.at >= to) status = KZ_OK;
    if (status == KZ_OK) status = kz_checkpoint_checks_finish(examination, &error);
    if (status == KZ_OK) status = kz_checkpoint_checks_evaluate(examination, cluster_file, &error);
    *out_index = vouched->checkpoint.at;
    kz_machine_destroy(machine);
    kz_checkpoint_checks_destroy(examination);
    return status == KZ_OK ? KZ_EXIT_OK : fail_report(&error);
}

static int report(const struct kz_source *source, const struct kz_catalogue *catalogue,
                  const struct request *request)
{
    uint64_t from = 0;
    uint64_t to = 0;
    uint64_t signed_up_to = 0;
    int exit_code = kz_point_find_first(source, &request->from, 0, &from);
    if (exit_code == KZ_EXIT_OK) exit_code = kz_point_find_last(source, &request->to, 0, &to);
    if (exit_code == KZ_EXIT_OK && request->cluster_file != NULL)
        exit_code = find_signed(source->log, request->cluster_file, to, &signed_up_to);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    bool is_open = !request->to.is_time && request->to.index == 0;
    if (is_open && signed_up_to > 0) to = signed_up_to;
    if (from > to) {
        kz_report("nothing to report: it would begin at entry %" PRIu64 " and end at %" PRIu64,
                  from, to);
        return KZ_EXIT_USAGE;
    }

    struct reading *reading = calloc(1, sizeof *reading);
    if (reading != NULL) {
        reading->from = from;
        reading->signed_up_to = signed_up_to;
        reading->examination = kz_checkpoint_checks_create(NULL);
    }
    if (reading == NULL || reading->examination == NULL) {
        kz_report("no memory for the figures");
        exit_code = KZ_EXIT_FAILED;
    } else {
        exit_code = read_and_write(source->log, to, reading, catalogue, request);
    }
    if (reading != NULL) {
        kz_checkpoint_checks_destroy(reading->examination);
        kz_statistics_finish(&reading->figures);
        kz_findings_finish(&reading->notices);
    }
    free(reading);
    return exit_code;
}

int kz_audit_report(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    struct request request = {.language = "en"};
    const struct kz_option options[] = {
        {"--data", KZ_OPTION_TEXT, true, &request.data, 0, 0},
        {"--out", KZ_OPTION_TEXT, true, &request.out, 0, 0},
        {"--cluster-file", KZ_OPTION_TEXT, false, &request.cluster_file, 0, 0},
        {"--csv", KZ_OPTION_TEXT, false, &request.csv, 0, 0},
        {"--lang", KZ_OPTION_TEXT, false, &request.language, 0, 0},
        {"--from", KZ_OPTION_POINT, false, &request.from, 0, 0},
        {"--to", KZ_OPTION_POINT, false, &request.to, 0, 0},
    };
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_options_read(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    struct kz_catalogue *catalogue = kz_options_language(&request.language);
    if (catalogue == NULL) return KZ_EXIT_USAGE;
    struct kz_source source;
    exit_code = kz_audit_open(request.data, KZ_LOG_READ_ONLY, &source);
    if (exit_code == KZ_EXIT_OK) {
        exit_code = report(&source, catalogue, &request);
        kz_source_close(&source);
    }
    kz_catalogue_close(catalogue);
    return exit_code;
}
