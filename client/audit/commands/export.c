/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit export`, which writes the ledger as JSON Lines.
 *
 * Each line includes the entry's result (accepted, or the reason for refusal), except for entries
 * that only manage the cluster. A node that was killed may not have stored the results of its last
 * entries. These are recomputed, so that all nodes give the same export.
 *
 * If the stored results are corrupted, all lines are written without results, and an import
 * recomputes them. A ledger whose entries are intact can therefore always be recovered.
 */
#include "client/audit/audit.h"
#include "client/audit/read_ahead.h"
#include "client/audit/replay.h"
#include "client/audit/time_to_index.h"
#include "client/audit/verification/inputs.h"
#include "client/common/json/json_lines.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BUFFER_SIZE ((size_t)1 << 20)

/* The recomputed results (accepted, or the reason for refusal) of the ledger's last entries. They
 * are needed if the node stopped before it had stored those results. */
struct tail {
    uint64_t applied;
    /* The results of the entries from index `applied` + 1 on, or NULL if none had to be
     * recomputed. */
    uint8_t *results;
};

/* A buffer for the lines that are written to `file`. */
struct export_writer {
    int file;
    struct tail tail;
    size_t size;
    char bytes[BUFFER_SIZE];
};

static enum kz_status keep_result(void *context, const struct kz_replay_step *step,
                                  struct kz_error *error)
{
    struct tail *tail = context;
    (void)error;
    if (step->index > tail->applied) {
        tail->results[step->index - tail->applied - 1] = (uint8_t)step->result;
    }
    return KZ_OK;
}

/* Replays the ledger to compute the results that are not stored in it, for the entries up to TO. */
static enum kz_status recompute_tail(struct kz_log *log, uint64_t to, struct tail *tail,
                                     struct kz_error *error)
{
    *tail = (struct tail){.applied = kz_log_applied_index(log)};
    if (to <= tail->applied) return KZ_OK;

    struct kz_machine *machine = NULL;
    const struct kz_replay replay = {
        .log = log, .to = to, .verb = "replayed", .on_step = keep_result, .context = tail};
    tail->results = malloc(to - tail->applied);
    if (tail->results == NULL) {
        return kz_error_set(error, KZ_NO_MEMORY, "not enough memory for the last entries' results");
    }
    enum kz_status status = kz_replay_run(&replay, &machine, error);
    if (status == KZ_OK) kz_machine_destroy(machine);
    return status;
}

/* Returns true if the results of all applied entries can be read. */
static bool has_results(struct kz_log *log, struct kz_error *error)
{
    uint8_t results[4096];
    uint64_t applied = kz_log_applied_index(log);
    for (uint64_t first = 1; first <= applied; first += sizeof results) {
        uint64_t left = applied - first + 1;
        uint32_t count = left < sizeof results ? (uint32_t)left : sizeof results;
        if (kz_log_read_results(log, first, count, results, error) != KZ_OK) return false;
    }
    return true;
}

static enum kz_result result_of(const struct export_writer *writer,
                                const struct kz_read_ahead_chunk *chunk, uint32_t i,
                                const struct kz_entry *entry)
{
    uint64_t index = chunk->batch->first_index + i;
    if (kz_type_is_cluster(entry->type)) return KZ_RESULT_NONE;
    if (writer->tail.results != NULL && index > writer->tail.applied)
        return writer->tail.results[index - writer->tail.applied - 1];
    return chunk->results[i];
}

static bool flush_lines(struct export_writer *writer)
{
    size_t done = 0;
    while (done < writer->size) {
        ssize_t written = write(writer->file, writer->bytes + done, writer->size - done);
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return false;
        done += (size_t)written;
    }
    writer->size = 0;
    return true;
}

static enum kz_status write_entry(struct export_writer *writer,
                                  const struct kz_read_ahead_chunk *chunk, uint32_t i,
                                  struct kz_error *error)
{
    struct kz_entry entry;
    enum kz_status status = kz_read_ahead_decode(chunk->batch, i, &entry, error);
    if (status != KZ_OK) return status;
    if (BUFFER_SIZE - writer->size <= KZ_LINE_SIZE_MAX && !flush_lines(writer)) {
        return kz_error_set(error, KZ_IO, "cannot write the export: %s", strerror(errno));
    }
    writer->size +=
        kz_line_format(chunk->batch->first_index + i, kz_batch_term(chunk->batch, i), &entry,
                       result_of(writer, chunk, i, &entry), writer->bytes + writer->size);
    writer->bytes[writer->size++] = '\n';
    return KZ_OK;
}

static enum kz_status write_all(struct export_writer *writer, struct kz_read_ahead *reader,
                                uint64_t total, struct kz_error *error)
{
    struct kz_read_ahead_chunk chunk;
    struct kz_progress_line progress = kz_progress_line_start("exported", total);
    uint64_t done = 0;
    enum kz_status status = KZ_OK;
    while ((status = kz_read_ahead_next(reader, &chunk, error)) == KZ_OK) {
        for (uint32_t i = 0; i < chunk.batch->count && status == KZ_OK; i++) {
            status = write_entry(writer, &chunk, i, error);
        }
        done += chunk.batch->count;
        kz_read_ahead_chunk_finish(&chunk);
        kz_progress_line_show(&progress, done);
        if (status != KZ_OK) break;
    }
    kz_progress_line_end(&progress);
    if (!flush_lines(writer) && status == KZ_NOT_FOUND) {
        return kz_error_set(error, KZ_IO, "cannot write the export: %s", strerror(errno));
    }
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

static int export_to(int file, const struct kz_ledger_access *directory, uint64_t from, uint64_t to)
{
    struct kz_error error = {.text = ""};
    struct kz_read_ahead *reader = NULL;
    struct export_writer *writer = malloc(sizeof *writer);
    if (writer == NULL) {
        kz_report("not enough memory for the export");
        return KZ_EXIT_FAILED;
    }
    writer->file = file;
    writer->size = 0;
    writer->tail = (struct tail){0};
    enum kz_status status = KZ_OK;
    enum kz_read_ahead_kind kind = KZ_READ_AHEAD_RESULTS;
    if (has_results(directory->log, &error)) {
        status = recompute_tail(directory->log, to, &writer->tail, &error);
    } else {
        kz_report("%s: the export has no results; `kezek-audit import` recomputes them",
                  error.text);
        kind = KZ_READ_AHEAD_RECORDS;
    }
    if (status == KZ_OK)
        status = kz_read_ahead_start(directory->log, from, to, kind, &reader, &error);
    if (status == KZ_OK) {
        status = write_all(writer, reader, to + 1 - from, &error);
        kz_read_ahead_stop(reader);
    }
    free(writer->tail.results);
    free(writer);
    if (status != KZ_OK) return kz_report_error(&error);
    return kind == KZ_READ_AHEAD_RESULTS ? KZ_EXIT_OK : KZ_EXIT_NOT_VERIFIED;
}

/* Exports to the file OUT, which is created or truncated, or to standard output if OUT is NULL. */
static int export_directory(const struct kz_ledger_access *directory, uint64_t from, uint64_t to,
                            const char *out)
{
    if (out == NULL) return export_to(STDOUT_FILENO, directory, from, to);
    int file = open(out, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
    if (file < 0) {
        kz_report("cannot write %s: %s", out, strerror(errno));
        return KZ_EXIT_FAILED;
    }
    int exit_code = export_to(file, directory, from, to);
    bool written =
        fdatasync(file) == 0 || errno == EINVAL; /* Pipes and devices cannot be synced. */
    if ((close(file) != 0 || !written) && exit_code == KZ_EXIT_OK) {
        kz_report("cannot write %s: %s", out, strerror(errno));
        exit_code = KZ_EXIT_FAILED;
    }
    return exit_code;
}

static int export_range(const struct kz_ledger_access *directory, const struct kz_when *first,
                        const struct kz_when *last, const char *out)
{
    uint64_t from = 0;
    uint64_t to = 0;
    int exit_code = kz_when_find_period(directory, first, last, 0, &from, &to);
    return exit_code == KZ_EXIT_OK ? export_directory(directory, from, to, out) : exit_code;
}

int kz_audit_export(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *out = NULL;
    struct kz_when first = {0};
    struct kz_when last = {0};
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_from(&first),
        kz_audit_option_to(&last),
        {"--out", kz_audit_parse_output, .out = &out, .value_name = "FILE",
         .help = "File to which the entries are written (default: standard output)"},
    };
    if (!kz_audit_read_options(self, options, 4, count, arguments, &exit_code)) return exit_code;
    if (!kz_audit_check_output(out, data) ||
        !kz_audit_check_output(out, kz_audit_inputs()->cluster_file) ||
        !kz_audit_check_output(out, kz_audit_inputs()->note.path))
        return KZ_EXIT_USAGE;

    struct kz_ledger_access directory;
    exit_code = kz_audit_open(data, KZ_LOG_READ_ONLY, &directory);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = export_range(&directory, &first, &last, out);
    kz_ledger_access_close(&directory);
    return exit_code;
}
