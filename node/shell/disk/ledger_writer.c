/* SPDX-License-Identifier: Apache-2.0 */
/* The jobs of the disk thread: group commits, repairs, probes, and flushes of the write-ahead log
 * to LMDB. */
#include "node/shell/disk/ledger_writer.h"

#include "client/common/process/logger.h"
#include "log/log.h"
#include "node/core/limits.h"
#include "statemachine/base/infallible_allocation.h"

#define GROUP_MAX 1024

/* A write job. The disk thread merges the queued writes that follow it into this job, and commits
 * them as one group. */
struct write {
    struct kz_job job;
    /* The first write request of the group. Its array `results` (one outcome byte per applied
     * entry) is extended with those of the other requests. */
    struct kz_write_request request;
    uint64_t ticket; /* The sequence number of the last write in the group. */
    uint32_t count;
    uint64_t entries;

    /* The disk thread stores the outcome of the transaction in the following fields. */
    enum kz_status status;
    /* The error message. It is empty if the write was skipped because of an earlier failure. */
    struct kz_error error;
    uint64_t append_ns; /* The duration of the write, excluding any wait for free space. */
    uint64_t syncs;
    uint64_t result_index;
    uint64_t used_bytes;
    bool has_space;
    struct kz_readers readers;
};

/* A maintenance job: a repair, a probe, or a flush of the write-ahead log to LMDB. */
struct maintenance {
    struct kz_job job;
    struct kz_repair_request request;
    enum kz_status status;
    struct kz_error error;
    /* The disk errors since the previous flush that lost no data. */
    struct kz_log_warnings warnings;
    uint64_t probe_ns;
};

/* ---- Results of writes, on the loop thread ---- */

/* Reports the outcome of the write JOB to the node's core as an event, and frees JOB. A transaction
 * that finds the disk full is reported twice: once when it starts to wait for free space, and again
 * when it ends. */
static void report_write(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct write *write = (struct write *)job;
    struct kz_event event = {.type = KZ_EVENT_STORED,
                             .ticket = write->ticket,
                             .status = write->has_space ? KZ_OK : KZ_NO_SPACE,
                             .used_bytes = write->used_bytes};

    if (write->status != KZ_OK) {
        event.type = KZ_EVENT_STORE_FAILED;
        event.status = write->status;
    }
    if (write->status != KZ_OK && write->error.text[0] != '\0') {
        kz_logger_write(KZ_LEVEL_ERROR, "write_failed ticket=%llu reason=\"%s\"",
                        (unsigned long long)write->ticket, write->error.text);
    }
    kz_disk_metrics_note_readers(writer->metrics, &write->readers);
    kz_inbox_add(writer->inbox, &event);
    free(write);
}

static void on_written(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct kz_disk_metrics *metrics = writer->metrics;
    struct write *write = (struct write *)job;

    if (write->status == KZ_OK) {
        kz_histogram_add(&metrics->append, write->append_ns);
        kz_disk_metrics_note_sync(metrics, "ledger", write->append_ns);
        metrics->entries += write->entries;
        writer->result_index = write->result_index;
    } else {
        metrics->failures++;
    }
    metrics->waiting -= write->count;
    metrics->syncs = write->syncs;
    metrics->used_bytes = write->used_bytes;
    report_write(writer, job);
}

/* ---- Writes, on the disk thread ---- */

/* Returns true if the job NEXT can join the transaction of WRITE, which has SIZE bytes so far. */
static bool fits(const struct write *write, size_t size, const struct kz_job *next)
{
    if (next == NULL || next->work != write->job.work || write->count == GROUP_MAX) return false;
    const struct kz_write_request *request = &((const struct write *)next)->request;
    if (request->drop_from != 0) return false;
    return request->batch == NULL || size + request->batch->size <= KZ_WRITE_GROUP_SIZE;
}

/* Appends NEXT->results to REQUEST->results. Each array has one byte per applied entry, which
 * records the entry's outcome. The entries of NEXT must directly follow those of REQUEST. */
static void add_results(struct kz_write_request *request, const struct kz_write_request *next)
{
    uint32_t count = request->result_count + next->result_count;

    if (next->result_count == 0) return;
    if (request->result_count == 0) request->result_first = next->result_first;
    KZ_ASSERT(next->result_first == request->result_first + request->result_count);
    request->results = kz_alloc_resize(request->results, count);
    memcpy(request->results + request->result_count, next->results, next->result_count);
    request->result_count = count;
}

/* Builds a group commit. Removes jobs from the front of the queue JOBS and merges them into WRITE,
 * until one does not fit. Stores the group's batches of entries in OUT_BATCHES, and returns the
 * number of batches. */
static uint32_t gather_group(struct write *write, struct kz_jobs *jobs,
                             const struct kz_batch *out_batches[static GROUP_MAX])
{
    const struct kz_batch *batch = write->request.batch;
    uint32_t batch_count = 0;
    size_t size = 0;

    for (write->count = 1;; write->count++) {
        if (batch != NULL) {
            out_batches[batch_count++] = batch;
            write->entries += batch->count;
            size += batch->size;
        }
        if (!fits(write, size, STAILQ_FIRST(jobs))) return batch_count;
        struct write *next = (struct write *)STAILQ_FIRST(jobs);
        STAILQ_REMOVE_HEAD(jobs, queue_entry);
        batch = next->request.batch;
        write->ticket = next->ticket;
        add_results(&write->request, &next->request);
        free(next->request.results);
        free(next);
    }
}

/* Reports to the loop thread that WRITE is waiting for free disk space. */
static void report_no_space(struct kz_ledger_writer *writer, const struct write *write)
{
    struct write *report = kz_alloc_resize(NULL, sizeof *report);

    *report = (struct write){.job.on_done = report_write,
                             .ticket = write->request.ticket,
                             .status = KZ_NO_SPACE,
                             .error = write->error,
                             .readers = writer->readers};
    kz_worker_done(&writer->worker, &report->job);
}

/* Checks which processes are reading the ledger file, unless the last check was less than PERIOD_MS
 * ago. */
static void check_readers(struct kz_ledger_writer *writer, uint64_t period_ms)
{
    uint64_t now_ms = uv_hrtime() / 1000000;

    if (now_ms - writer->readers_checked_ms < period_ms) return;
    writer->readers_checked_ms = now_ms;
    kz_operation_begin(&writer->timer);
    (void)kz_readers_inspect(kz_log_store(writer->log), &writer->readers, NULL);
    kz_operation_end(&writer->timer);
}

static enum kz_status append(struct kz_ledger_writer *writer, const struct kz_log_write *group,
                             struct write *write)
{
    check_readers(writer, KZ_READERS_CHECK_MS);
    for (bool is_reported = false;; is_reported = true) {
        kz_operation_begin(&writer->timer);
        enum kz_status status = kz_log_append(writer->log, group, &write->error);
        write->append_ns = kz_operation_end(&writer->timer);
        if (status != KZ_NO_SPACE || writer->worker.is_stopping) return status;
        check_readers(writer, 0);
        if (!is_reported) report_no_space(writer, write);
        uv_sleep(KZ_SPACE_RETRY_MS);
        kz_operation_begin(&writer->timer);
        status = kz_log_probe(writer->log, &write->error);
        kz_operation_end(&writer->timer);
        if (status != KZ_OK) return status;
    }
}

static void write_group(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct write *write = (struct write *)job;
    const struct kz_batch *batches[GROUP_MAX];
    uint32_t batch_count = gather_group(write, &writer->worker.taken, batches);
    const struct kz_log_write group = {.drop_from = write->request.drop_from,
                                       .batches = batches,
                                       .batch_count = batch_count,
                                       .result_first = write->request.result_first,
                                       .results = write->request.results,
                                       .result_count = write->request.result_count};

    /* After a failure, nothing more is written, because it would leave a gap in the ledger. */
    if (writer->broken == KZ_OK) writer->broken = append(writer, &group, write);
    write->status = writer->broken;
    write->result_index = kz_log_applied_index(writer->log);
    write->syncs = kz_log_sync_count(writer->log);
    write->used_bytes = kz_log_used_bytes(writer->log);
    write->has_space = kz_log_has_reserve(writer->log);
    write->readers = writer->readers;
    free(write->request.results);
}

void kz_ledger_writer_submit(struct kz_ledger_writer *writer,
                             const struct kz_write_request *request)
{
    struct write *write = kz_alloc_resize(NULL, sizeof *write);

    *write = (struct write){.request = *request, .ticket = request->ticket};
    writer->metrics->waiting++;
    kz_worker_submit(&writer->worker, &write->job, write_group, on_written);
}

/* ---- Repairs ---- */

static void repair(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    kz_operation_begin(&writer->timer);
    maintenance->status = writer->broken;
    if (maintenance->status == KZ_OK)
        maintenance->status =
            kz_log_repair(writer->log, &maintenance->request.repair, &maintenance->error);
    kz_operation_end(&writer->timer);
    if (maintenance->status == KZ_IO || maintenance->status == KZ_POISONED)
        writer->broken = maintenance->status;
}

static void on_repaired(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    if (maintenance->status == KZ_IO) writer->metrics->failures++;
    if (maintenance->error.text[0] != '\0') {
        kz_logger_write(KZ_LEVEL_WARNING, "repair_failed index=%llu reason=\"%s\"",
                        (unsigned long long)maintenance->request.repair.index,
                        maintenance->error.text);
    }
    kz_inbox_add(writer->inbox, &(struct kz_event){.type = KZ_EVENT_REPAIRED,
                                                   .ticket = maintenance->request.ticket,
                                                   .status = maintenance->status});
    free(maintenance);
}

void kz_ledger_writer_repair(struct kz_ledger_writer *writer,
                             const struct kz_repair_request *request)
{
    struct maintenance *maintenance = kz_alloc_zeroed(sizeof *maintenance);

    maintenance->request = *request;
    kz_worker_submit(&writer->worker, &maintenance->job, repair, on_repaired);
}

/* ---- Periodic maintenance ---- */

static void flush_wal(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    kz_operation_begin(&writer->timer);
    maintenance->status = kz_log_flush_wal(writer->log, &maintenance->error);
    kz_operation_end(&writer->timer);
    kz_log_take_warnings(writer->log, &maintenance->warnings);
}

/* Logs the outcome of a flush. A full disk is not logged here, because the next write reports it
 * and waits for free space. */
static void on_flushed(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    kz_disk_metrics_note_warnings(writer->metrics, &maintenance->warnings);
    if (maintenance->status != KZ_OK && maintenance->status != KZ_NO_SPACE &&
        maintenance->status != KZ_POISONED) {
        kz_logger_write(KZ_LEVEL_ERROR, "write_failed reason=\"%s\"", maintenance->error.text);
        writer->metrics->failures++;
    }
    free(maintenance);
}

static void probe(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    kz_operation_begin(&writer->timer);
    maintenance->status = kz_log_probe(writer->log, &maintenance->error);
    maintenance->probe_ns = kz_operation_end(&writer->timer);
}

static void on_probed(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct maintenance *maintenance = (struct maintenance *)job;

    writer->is_maintaining = false;
    writer->probe_ms = kz_operation_ms(maintenance->probe_ns);
    kz_disk_metrics_note_sync(writer->metrics, "probe", maintenance->probe_ns);
    if (maintenance->status != KZ_OK)
        kz_inbox_add(writer->inbox, &(struct kz_event){.type = KZ_EVENT_DISK_FAILED,
                                                       .error = &maintenance->error});
    kz_inbox_keep(writer->inbox, maintenance);
}

void kz_ledger_writer_maintain(struct kz_ledger_writer *writer)
{
    if (writer->is_maintaining) return;
    writer->is_maintaining = true;
    kz_worker_submit(&writer->worker, kz_alloc_zeroed(sizeof(struct maintenance)), flush_wal,
                     on_flushed);
    kz_worker_submit(&writer->worker, kz_alloc_zeroed(sizeof(struct maintenance)), probe,
                     on_probed);
}

bool kz_ledger_writer_finish(struct kz_ledger_writer *writer)
{
    struct kz_error error;
    struct kz_log_warnings warnings;

    kz_worker_finish(&writer->worker);
    enum kz_status status = kz_log_disable_wal(writer->log, &error);
    if (status != KZ_OK) {
        kz_logger_write(
            KZ_LEVEL_WARNING,
            "write_failed reason=\"%s\" hint=\"the last entries stay in the write-ahead log "
            "until the next start: keep the file `journal` with the ledger\"",
            error.text);
    }
    kz_log_take_warnings(writer->log, &warnings);
    kz_disk_metrics_note_warnings(writer->metrics, &warnings);
    return status != KZ_IO && warnings.count == 0;
}

void kz_ledger_writer_start(struct kz_ledger_writer *writer, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox, struct kz_disk_metrics *metrics)
{
    *writer = (struct kz_ledger_writer){.log = log, .inbox = inbox, .metrics = metrics};
    writer->result_index = kz_log_applied_index(log);
    metrics->used_bytes = kz_log_used_bytes(log);
    kz_worker_start(&writer->worker, loop, "kezekd-write", writer);
}
