/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/disk/ledger_writer.h"

#include "client/common/process/logger.h"
#include "log/log.h"
#include "node/core/limits.h"
#include "statemachine/base/memory.h"

#define GROUP_MAX 1024

/* One write. On the thread it takes over those that go into its transaction. */
struct write {
    struct kz_job job;
    struct kz_write_order order; /* with the results of them all */
    uint64_t ticket;             /* of the last of them */
    uint32_t count;
    uint64_t entries;

    /* What came of the transaction. */
    enum kz_status status;
    struct kz_error error; /* empty when it was not tried, after an earlier failure */
    uint64_t append_ns;    /* without waiting for room */
    uint64_t syncs;
    uint64_t used_bytes;
    bool has_room;
    struct kz_readers readers;
};

/* A repair, or the settling of the journal. */
struct chore {
    struct kz_job job;
    struct kz_repair_order order;
    enum kz_status status;
    struct kz_error error;
    struct kz_log_warnings warnings; /* since the previous kz_log_settle() */
};

/* ---- What the loop hears of a write ---- */

/* One event for each transaction; and one before it, when it has to wait for room. */
static void tell(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct write *write = (struct write *)job;
    struct kz_event event = {.type = KZ_EVENT_STORED,
                             .ticket = write->ticket,
                             .status = write->has_room ? KZ_OK : KZ_NO_SPACE,
                             .used_bytes = write->used_bytes};

    if (write->status != KZ_OK) {
        event.type = KZ_EVENT_STORE_FAILED;
        event.status = write->status;
    }
    if (write->status != KZ_OK && write->error.text[0] != '\0') {
        kz_logger_write(KZ_LEVEL_ERROR, "write_failed ticket=%llu reason=\"%s\"",
                        (unsigned long long)write->ticket, write->error.text);
    }
    kz_disk_metrics_note_readers(writer->figures, &write->readers);
    kz_inbox_add(writer->inbox, &event);
    free(write);
}

static void on_written(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct kz_disk_figures *figures = writer->figures;
    struct write *write = (struct write *)job;

    if (write->status == KZ_OK) {
        kz_histogram_add(&figures->append, write->append_ns);
        kz_disk_metrics_note_sync(figures, "ledger", write->append_ns);
        figures->entries += write->entries;
    } else {
        figures->failures++;
    }
    figures->waiting -= write->count;
    figures->syncs = write->syncs;
    figures->used_bytes = write->used_bytes;
    tell(writer, job);
}

/* ---- Writes, on the thread ---- */

/* Returns: whether the job NEXT goes into the transaction of WRITE, which has SIZE bytes. */
static bool fits(const struct write *write, size_t size, const struct kz_job *next)
{
    if (next == NULL || next->work != write->job.work || write->count == GROUP_MAX) return false;
    const struct kz_write_order *order = &((const struct write *)next)->order;
    if (order->drop_from != 0) return false;
    return order->batch == NULL || size + order->batch->size <= KZ_WRITE_GROUP_SIZE;
}

/* The results of NEXT follow those of ORDER without a gap. */
static void add_results(struct kz_write_order *order, const struct kz_write_order *next)
{
    uint32_t count = order->result_count + next->result_count;

    if (next->result_count == 0) return;
    if (order->result_count == 0) order->result_first = next->result_first;
    KZ_ASSERT(next->result_first == order->result_first + order->result_count);
    order->results = kz_memory_resize(order->results, count);
    memcpy(order->results + order->result_count, next->results, next->result_count);
    order->result_count = count;
}

/* WRITE takes over the next JOBS as long as they fit. Returns: how many batches they all have. */
static uint32_t gather(struct write *write, struct kz_jobs *jobs,
                       const struct kz_batch *out_batches[static GROUP_MAX])
{
    const struct kz_batch *batch = write->order.batch;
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
        STAILQ_REMOVE_HEAD(jobs, place);
        batch = next->order.batch;
        write->ticket = next->ticket;
        add_results(&write->order, &next->order);
        free(next->order.results);
        free(next);
    }
}

/* Tells the loop that WRITE is waiting for room on the disk. */
static void report_no_space(struct kz_ledger_writer *writer, const struct write *write)
{
    struct write *report = kz_memory_resize(NULL, sizeof *report);

    *report = (struct write){.job.on_done = tell,
                             .ticket = write->order.ticket,
                             .status = KZ_NO_SPACE,
                             .error = write->error,
                             .readers = writer->readers};
    kz_worker_done(&writer->worker, &report->job);
}

/* Looks who reads the ledger's file, if the last look was PERIOD_MS ago. */
static void look_at_readers(struct kz_ledger_writer *writer, uint64_t period_ms)
{
    uint64_t now_ms = uv_hrtime() / 1000000;

    if (now_ms - writer->looked_ms < period_ms) return;
    writer->looked_ms = now_ms;
    (void)kz_readers_look(kz_log_store(writer->log), &writer->readers, NULL);
}

static enum kz_status append(struct kz_ledger_writer *writer, const struct kz_log_write *group,
                             struct write *write)
{
    look_at_readers(writer, KZ_READERS_LOOK_MS);
    for (bool is_reported = false;; is_reported = true) {
        uint64_t begin_ns = uv_hrtime();
        enum kz_status status = kz_log_append(writer->log, group, &write->error);
        write->append_ns = uv_hrtime() - begin_ns;
        if (status != KZ_NO_SPACE || writer->worker.is_stopping) return status;
        look_at_readers(writer, 0);
        if (!is_reported) report_no_space(writer, write);
        uv_sleep(KZ_SPACE_RETRY_MS);
    }
}

static void write_group(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct write *write = (struct write *)job;
    const struct kz_batch *batches[GROUP_MAX];
    uint32_t batch_count = gather(write, &writer->worker.taken, batches);
    const struct kz_log_write group = {.drop_from = write->order.drop_from,
                                       .batches = batches,
                                       .batch_count = batch_count,
                                       .result_first = write->order.result_first,
                                       .results = write->order.results,
                                       .result_count = write->order.result_count};

    /* What follows a failure would leave a gap. */
    if (writer->broken == KZ_OK) writer->broken = append(writer, &group, write);
    write->status = writer->broken;
    write->syncs = kz_log_sync_count(writer->log);
    write->used_bytes = kz_log_used_bytes(writer->log);
    write->has_room = kz_log_has_room(writer->log);
    write->readers = writer->readers;
    free(write->order.results);
}

void kz_ledger_writer_give(struct kz_ledger_writer *writer, const struct kz_write_order *order)
{
    struct write *write = kz_memory_resize(NULL, sizeof *write);

    *write = (struct write){.order = *order, .ticket = order->ticket};
    writer->figures->waiting++;
    kz_worker_give(&writer->worker, &write->job, write_group, on_written);
}

/* ---- Repairs ---- */

static void repair(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct chore *chore = (struct chore *)job;

    chore->status = writer->broken;
    if (chore->status == KZ_OK)
        chore->status = kz_log_repair(writer->log, &chore->order.repair, &chore->error);
    if (chore->status == KZ_IO || chore->status == KZ_POISONED) writer->broken = chore->status;
}

static void on_repaired(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct chore *chore = (struct chore *)job;

    if (chore->status == KZ_IO) writer->figures->failures++;
    if (chore->error.text[0] != '\0') {
        kz_logger_write(KZ_LEVEL_WARNING, "repair_failed index=%llu reason=\"%s\"",
                        (unsigned long long)chore->order.repair.index, chore->error.text);
    }
    kz_inbox_add(writer->inbox, &(struct kz_event){.type = KZ_EVENT_REPAIRED,
                                                   .ticket = chore->order.ticket,
                                                   .status = chore->status});
    free(chore);
}

void kz_ledger_writer_repair(struct kz_ledger_writer *writer, const struct kz_repair_order *order)
{
    struct chore *chore = kz_memory_zeroed(sizeof *chore);

    chore->order = *order;
    kz_worker_give(&writer->worker, &chore->job, repair, on_repaired);
}

/* ---- The journal ---- */

static void settle(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct chore *chore = (struct chore *)job;

    chore->status = kz_log_settle(writer->log, &chore->error);
    kz_log_take_warnings(writer->log, &chore->warnings);
}

/* A full disk is told of by the next write, which waits for room. */
static void on_settled(void *context, struct kz_job *job)
{
    struct kz_ledger_writer *writer = context;
    struct chore *chore = (struct chore *)job;

    writer->is_settling = false;
    kz_disk_metrics_note_warnings(writer->figures, &chore->warnings);
    if (chore->status != KZ_OK && chore->status != KZ_NO_SPACE && chore->status != KZ_POISONED) {
        kz_logger_write(KZ_LEVEL_ERROR, "write_failed reason=\"%s\"", chore->error.text);
        writer->figures->failures++;
    }
    free(chore);
}

void kz_ledger_writer_settle(struct kz_ledger_writer *writer)
{
    if (writer->is_settling) return;
    writer->is_settling = true;
    kz_worker_give(&writer->worker, kz_memory_zeroed(sizeof(struct chore)), settle, on_settled);
}

bool kz_ledger_writer_finish(struct kz_ledger_writer *writer)
{
    struct kz_error error;
    struct kz_log_warnings warnings;

    kz_worker_finish(&writer->worker);
    enum kz_status status = kz_log_end_journal(writer->log, &error);
    if (status != KZ_OK) {
        kz_logger_write(
            KZ_LEVEL_WARNING,
            "write_failed reason=\"%s\" hint=\"the last entries stay in the write-ahead log "
            "until the next start: keep the file `journal` with the ledger\"",
            error.text);
    }
    kz_log_take_warnings(writer->log, &warnings);
    kz_disk_metrics_note_warnings(writer->figures, &warnings);
    return status != KZ_IO && warnings.count == 0;
}

void kz_ledger_writer_start(struct kz_ledger_writer *writer, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox, struct kz_disk_figures *figures)
{
    *writer = (struct kz_ledger_writer){.log = log, .inbox = inbox, .figures = figures};
    figures->used_bytes = kz_log_used_bytes(log);
    kz_worker_start(&writer->worker, loop, "kezekd-write", writer);
}
