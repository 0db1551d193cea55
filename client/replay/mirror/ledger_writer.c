/* SPDX-License-Identifier: Apache-2.0 */
/* The mirror's ledger writer. It uses double buffering: new entries are collected in one group
 * while the thread pool writes the other group to disk. */
#include "client/replay/mirror/ledger_writer.h"

#include "log/store/bus_error.h"
#include "log/store/data_file_preallocation.h"
#include "log/store/pinned_read.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

#define GATHER_MS 100
/* Once this many bytes are waiting, they are written at once instead of after GATHER_MS. */
#define GATHER_SIZE     ((size_t)4 << 20)
#define READER_CHECK_NS UINT64_C(60000000000)

static void clear(struct kz_mirror_write_group *group)
{
    for (uint32_t i = 0; i < group->count; i++) {
        struct kz_batch *batch = NULL;
        memcpy(&batch, &group->batches[i], sizeof batch);
        kz_batch_release(batch);
    }
    group->count = 0;
    group->result_count = 0;
    group->bytes = 0;
}

/* ---- On the pool thread ---- */

/* Auditors may read the ledger while the mirror runs. If such a process is killed, its LMDB read
 * transaction keeps old pages from being reused. This periodic check clears those stale readers. */
static void check_readers(struct kz_mirror_writer *writer)
{
    struct kz_readers readers;
    if (uv_hrtime() - writer->readers_checked_ns < READER_CHECK_NS) return;
    writer->readers_checked_ns = uv_hrtime();
    (void)kz_readers_inspect(kz_log_store(writer->log), &readers, NULL);
}

static enum kz_status append(struct kz_log *log, const struct kz_mirror_write_group *group,
                             struct kz_error *error)
{
    const struct kz_log_write write = {.batches = group->batches,
                                       .batch_count = group->count,
                                       .result_first = group->batches[0]->first_index,
                                       .results = group->results,
                                       .result_count = group->result_count};
    /* A mirror under constant load never probes, so all files are checked here too. */
    enum kz_status status = kz_log_check_files(log, error);
    return status == KZ_OK ? kz_log_append(log, &write, error) : status;
}

static void write_group(uv_work_t *work)
{
    struct kz_mirror_writer *writer = work->data;
    struct kz_error *outcome = &writer->write_outcome;
    *outcome = (struct kz_error){.status = KZ_OK};
    kz_pinned_read_end(writer->spare_read);
    writer->spare_read = NULL;
    enum kz_status status = writer->writing.count == 0
                                ? kz_log_probe(writer->log, outcome)
                                : append(writer->log, &writer->writing, outcome);
    KZ_ASSERT(status == outcome->status);
    if (status == KZ_OK) {
        kz_change_index_save_write(&writer->save);
        writer->spare_read = kz_pinned_read_begin(kz_log_store(writer->log));
    }
    if (status == KZ_OK || status == KZ_NO_SPACE) check_readers(writer);
    writer->found_disk_full = kz_disk_is_full(writer->directory);
}

/* ---- On the loop thread ---- */

static void on_written(uv_work_t *work, int status);

static void begin(struct kz_mirror_writer *writer)
{
    if (writer->is_busy) return;
    if (writer->writing.count == 0) {
        struct kz_mirror_write_group group = writer->waiting;
        writer->waiting = writer->writing;
        writer->writing = group;
    }
    kz_change_index_save_begin(writer->changes, &writer->save);
    (void)uv_timer_stop(&writer->timer);
    writer->is_busy = true;
    int queued = uv_queue_work(writer->timer.loop, &writer->work, write_group, on_written);
    KZ_ASSERT(queued == 0);
}

static void on_timer(uv_timer_t *timer)
{
    begin(timer->data);
}

bool kz_mirror_writer_has_failed(const struct kz_mirror_writer *writer)
{
    enum kz_status status = writer->error.status;
    return status != KZ_OK && status != KZ_NO_SPACE && status != KZ_NO_MEMORY;
}

void kz_mirror_writer_tick(struct kz_mirror_writer *writer)
{
    if (writer->is_busy) {
        writer->busy_s++;
    } else if (!kz_mirror_writer_has_failed(writer)) {
        begin(writer);
    }
}

static void begin_soon(struct kz_mirror_writer *writer)
{
    if (writer->is_busy || writer->waiting.count == 0) return;
    if (writer->is_draining || writer->waiting.bytes >= GATHER_SIZE) {
        begin(writer);
    } else if (!uv_is_active((uv_handle_t *)&writer->timer)) {
        (void)uv_timer_start(&writer->timer, on_timer, GATHER_MS, 0);
    }
}

static void on_written(uv_work_t *work, int status)
{
    struct kz_mirror_writer *writer = work->data;
    bool had_entries = writer->writing.count > 0;
    (void)status;
    writer->is_busy = false;
    writer->busy_s = 0;
    writer->is_disk_full = writer->found_disk_full;
    writer->error = writer->write_outcome;
    kz_log_take_warnings(writer->log, &writer->warnings);
    /* A full disk is reported separately. The rows can wait. */
    if (kz_change_index_save_end(writer->changes, &writer->save) == KZ_IO)
        writer->warnings = (struct kz_log_warnings){1, writer->save.error};
    if (writer->error.status == KZ_OK) {
        writer->stored = kz_log_last_index(writer->log);
        writer->spare_read = kz_pinned_read_install(kz_log_store(writer->log), writer->spare_read);
        clear(&writer->writing);
        begin_soon(writer);
    }
    if (had_entries || writer->is_draining || writer->error.status != KZ_OK ||
        writer->warnings.count > 0)
        writer->on_stored(writer->data);
}

void kz_mirror_writer_start(struct kz_mirror_writer *writer, uv_loop_t *loop, const char *directory,
                            struct kz_log *log, struct kz_change_index *changes,
                            void (*on_stored)(void *data), void *data)
{
    *writer = (struct kz_mirror_writer){.directory = directory,
                                        .log = log,
                                        .changes = changes,
                                        .stored = kz_log_last_index(log),
                                        .on_stored = on_stored,
                                        .data = data};
    (void)kz_pinned_read_install(kz_log_store(log), kz_pinned_read_begin(kz_log_store(log)));
    (void)uv_timer_init(loop, &writer->timer);
    writer->timer.data = writer;
    writer->work.data = writer;
}

/* Grows GROUP to fit one more batch with RESULT_COUNT results. Aborts the process if memory runs
 * out. That loses no data, because the mirror fetches the unstored entries from the nodes again
 * after a restart. */
static void reserve(struct kz_mirror_write_group *group, uint32_t result_count)
{
    group->batches =
        kz_alloc_reserve(group->batches, group->count, &group->capacity, sizeof *group->batches);
    if (group->result_capacity - group->result_count < result_count) {
        group->result_capacity = 2 * group->result_capacity + result_count;
        group->results = realloc(group->results, group->result_capacity);
        KZ_ASSERT(group->results != NULL);
    }
}

void kz_mirror_writer_put(struct kz_mirror_writer *writer, struct kz_batch *batch,
                          const uint8_t *results)
{
    struct kz_mirror_write_group *group = &writer->waiting;
    if (batch->count == 0) {
        kz_batch_release(batch);
        return;
    }
    reserve(group, batch->count);
    memcpy(&group->results[group->result_count], results, batch->count);
    group->result_count += batch->count;
    group->batches[group->count++] = batch;
    group->bytes += batch->size;
    if (writer->error.status == KZ_OK) begin_soon(writer);
}

struct kz_batch *kz_mirror_writer_read(const struct kz_mirror_writer *writer, uint64_t index)
{
    const struct kz_mirror_write_group *groups[] = {&writer->writing, &writer->waiting};
    for (size_t i = 0; i < 2 && index > writer->stored; i++) {
        for (uint32_t j = 0; j < groups[i]->count; j++) {
            const struct kz_batch *batch = groups[i]->batches[j];
            if (index < kz_batch_end(batch)) return kz_batch_slice(batch, index, index + 1);
        }
    }
    return NULL;
}

size_t kz_mirror_writer_bytes(const struct kz_mirror_writer *writer)
{
    return writer->waiting.bytes + writer->writing.bytes;
}

bool kz_mirror_writer_drain(struct kz_mirror_writer *writer)
{
    writer->is_draining = true;
    if (writer->error.status == KZ_OK) begin_soon(writer);
    return writer->is_busy;
}

void kz_mirror_writer_finish(struct kz_mirror_writer *writer)
{
    struct kz_mirror_write_group *groups[] = {&writer->waiting, &writer->writing};
    kz_pinned_read_end(writer->spare_read);
    kz_pinned_read_end(kz_pinned_read_install(kz_log_store(writer->log), NULL));
    for (size_t i = 0; i < 2; i++) {
        clear(groups[i]);
        free(groups[i]->batches);
        free(groups[i]->results);
    }
}
