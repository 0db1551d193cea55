/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/mirror/ledger_reader.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

/* Applying so many takes a few milliseconds, for which the loop does nothing else. */
#define PIECE_COUNT_MAX 4096
#define PIECE_SIZE_MAX  ((size_t)1 << 20)

static void finish(struct kz_mirror_chunk *piece)
{
    kz_batch_release(piece->batch);
    free(piece->results);
    free(piece->leaves);
    *piece = (struct kz_mirror_chunk){.error = {.status = KZ_OK}};
}

static enum kz_status read_details(struct kz_mirror_reader *reader, struct kz_mirror_chunk *piece)
{
    uint32_t count = piece->batch->count;
    piece->results = malloc(count);
    piece->leaves = calloc(count, sizeof *piece->leaves);
    if (piece->results == NULL || piece->leaves == NULL)
        return kz_error_set(&piece->error, KZ_NO_MEMORY, "no memory to read the ledger");
    kz_batch_hash(piece->batch, piece->leaves);
    return kz_log_read_results(reader->log, reader->next, count, piece->results, &piece->error);
}

static void read_piece(uv_work_t *work)
{
    struct kz_mirror_reader *reader = work->data;
    struct kz_mirror_chunk *piece = &reader->piece;
    if (reader->next > reader->to) return;
    uint64_t left = reader->to - reader->next + 1;
    uint32_t count_max = left < PIECE_COUNT_MAX ? (uint32_t)left : PIECE_COUNT_MAX;
    enum kz_status status = kz_log_read(reader->log, reader->next, count_max, PIECE_SIZE_MAX,
                                        &piece->batch, &piece->error);
    if (status != KZ_OK || read_details(reader, piece) == KZ_OK) return;
    kz_batch_release(piece->batch);
    piece->batch = NULL;
}

static void on_read(uv_work_t *work, int status);

static void begin(struct kz_mirror_reader *reader)
{
    reader->is_busy = true;
    int queued = uv_queue_work(reader->loop, &reader->work, read_piece, on_read);
    KZ_ASSERT(queued == 0);
}

static void on_read(uv_work_t *work, int status)
{
    struct kz_mirror_reader *reader = work->data;
    struct kz_mirror_chunk piece = reader->piece;
    (void)status;
    reader->piece = (struct kz_mirror_chunk){.error = {.status = KZ_OK}};
    reader->is_busy = false;
    if (reader->is_stopped) {
        finish(&piece);
        reader->on_idle(reader->data);
        return;
    }
    if (piece.batch != NULL) {
        reader->next = kz_batch_end(piece.batch);
        begin(reader);
    }
    reader->on_piece(reader->data, &piece);
    finish(&piece);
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
