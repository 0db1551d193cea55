/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and hashes chunks of a mirror's ledger, with one libuv work request at a time. */
#include "client/replay/mirror/ledger_reader.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

/* The limits of one chunk. Applying a full chunk blocks the event loop for a few milliseconds. */
#define CHUNK_COUNT_MAX 4096
#define CHUNK_SIZE_MAX  ((size_t)1 << 20)

static void release_chunk(struct kz_mirror_chunk *chunk)
{
    kz_batch_release(chunk->batch);
    free(chunk->results);
    free(chunk->leaves);
    *chunk = (struct kz_mirror_chunk){.error = {.status = KZ_OK}};
}

static enum kz_status read_details(struct kz_mirror_reader *reader, struct kz_mirror_chunk *chunk)
{
    uint32_t count = chunk->batch->count;
    chunk->results = malloc(count);
    chunk->leaves = calloc(count, sizeof *chunk->leaves);
    if (chunk->results == NULL || chunk->leaves == NULL)
        return kz_error_set(&chunk->error, KZ_NO_MEMORY, "not enough memory to read the ledger");
    kz_batch_hash(chunk->batch, chunk->leaves);
    return kz_log_read_results(reader->log, reader->next, count, chunk->results, &chunk->error);
}

static void read_chunk(uv_work_t *work)
{
    struct kz_mirror_reader *reader = work->data;
    struct kz_mirror_chunk *chunk = &reader->chunk;
    if (reader->next > reader->to) return;
    uint64_t left = reader->to - reader->next + 1;
    uint32_t count_max = left < CHUNK_COUNT_MAX ? (uint32_t)left : CHUNK_COUNT_MAX;
    enum kz_status status = kz_log_read(reader->log, reader->next, count_max, CHUNK_SIZE_MAX,
                                        &chunk->batch, &chunk->error);
    if (status != KZ_OK || read_details(reader, chunk) == KZ_OK) return;
    kz_batch_release(chunk->batch);
    chunk->batch = NULL;
}

static void on_read(uv_work_t *work, int status);

static void begin(struct kz_mirror_reader *reader)
{
    reader->is_busy = true;
    int queued = uv_queue_work(reader->loop, &reader->work, read_chunk, on_read);
    KZ_ASSERT(queued == 0);
}

static void on_read(uv_work_t *work, int status)
{
    struct kz_mirror_reader *reader = work->data;
    struct kz_mirror_chunk chunk = reader->chunk;
    (void)status;
    reader->chunk = (struct kz_mirror_chunk){.error = {.status = KZ_OK}};
    reader->is_busy = false;
    if (reader->is_stopped) {
        release_chunk(&chunk);
        reader->on_idle(reader->data);
        return;
    }
    if (chunk.batch != NULL) {
        reader->next = kz_batch_end(chunk.batch);
        begin(reader);
    }
    reader->on_chunk(reader->data, &chunk);
    release_chunk(&chunk);
}

void kz_mirror_reader_start(struct kz_mirror_reader *reader, uv_loop_t *loop, struct kz_log *log,
                            uint64_t from, uint64_t to)
{
    reader->loop = loop;
    reader->log = log;
    reader->next = from;
    reader->to = to;
    reader->work.data = reader;
    begin(reader);
}

bool kz_mirror_reader_stop(struct kz_mirror_reader *reader)
{
    reader->is_stopped = true;
    return reader->is_busy;
}
